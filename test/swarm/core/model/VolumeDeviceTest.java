package swarm.core.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A volume differs from a mount only if it has other files than the mount names.
final class VolumeDeviceTest {
    private static TreeMap<String, String> options(String words) {
        TreeMap<String, String> options = new TreeMap<>();
        Stream.of(words.split(" ")).filter(word -> !word.isEmpty()).map(word -> word.split("=", 2))
                .forEach(pair -> options.put(pair[0], pair[1]));
        return options;
    }

    @ParameterizedTest @CsvSource(delimiter = '|', textBlock = """
            type=none o=bind device=/a     | type=none o=bind device=/b                | device
            type=none o=bind device=/a     | ''                                        | type
            type=nfs o=addr=a device=:/x   | type=nfs o=addr=b device=:/x              | server
            type=nfs o=addr=a device=:/x   | type=nfs o=addr=a device=:/y              | device
            type=cifs device=//a/x         | type=cifs device=//b/x                    | device
            type=ext4 device=/dev/sdb      | type=xfs device=/dev/sdb                  | type
            type=none o=bind device=/a/    | type=bind o=rw,bind device=/a             | ''
            type=none o=bind device=/x/a   | type=none o=bind device=/x//a/.           | ''
            type=nfs o=addr=a device=:/x   | type=nfs4 o=soft,addr=a device=a:/x/      | ''
            type=cifs o=pass=1 device=//a  | type=cifs o=pass=2 device=//a             | ''
            type=tmpfs device=tmpfs        | type=tmpfs device=none o=size=1m          | ''
            ''                             | type=nfs o=addr=a device=:/x              | ''
            size=1g                        | type=nfs o=addr=a device=:/x              | ''
            """)
    void onlyTheTypeTheServerAndTheDeviceCount(String wanted, String actual, String difference) {
        Mount.VolumeOptions volume = new Mount.VolumeOptions(false, new TreeMap<>(), "",
                Optional.of(new Mount.DriverConfig("", options(wanted))));
        Mount mount = new Mount(Optional.of(Mount.Type.VOLUME), "rows", "/d", false, "",
                Optional.empty(), Optional.of(volume), Optional.empty());
        assertEquals(difference, VolumeDevice.wantedBy(mount)
                .flatMap(VolumeDevice.of(options(actual))::differenceFrom).orElse(""));
    }
}
