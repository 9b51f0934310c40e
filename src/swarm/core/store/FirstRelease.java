package swarm.core.store;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import swarm.json.Json;
import swarm.json.JsonException;
import swarm.json.JsonView;
import swarm.json.RecordCodec;

/// Reads the log and the snapshots, also those that the first release of swarm wrote. They hold one
/// thing in another form: the key that signs certificates, today `Cluster.Signer.Key`, was
/// `Cluster.CaKey`.
final class FirstRelease {
    private static final String CLUSTER = "Cluster";
    private static final String OLD_KEY = "CaKey";

    private FirstRelease() { }

    static <T> T read(Class<T> type, byte[] utf8) throws JsonException {
        Json json = Json.parse(utf8);
        boolean old = new String(utf8, StandardCharsets.ISO_8859_1).contains(OLD_KEY);
        return RecordCodec.fromJson(type, old ? today(json) : json, JsonView.LOG);
    }

    private static Json today(Json json) {
        return switch (json) {
            case Json.Obj object -> {
                LinkedHashMap<String, Json> members = new LinkedHashMap<>();
                object.members().forEach((name, value) -> members.put(name,
                        name.equals(CLUSTER) && value.asObj().find(OLD_KEY).isPresent()
                        ? cluster(value.asObj()) : today(value)));
                yield new Json.Obj(members);
            }
            case Json.Arr array -> new Json.Arr(array.items().stream()
                    .map(FirstRelease::today).toList());
            case Json.Str _, Json.Num _, Json.Bool _, Json.Null _ -> json;
        };
    }

    private static Json cluster(Json.Obj old) {
        return old.without(OLD_KEY).with("Signer", Json.obj().with("Key", old.str(OLD_KEY)));
    }
}
