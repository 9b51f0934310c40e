package swarm.core.model;

import swarm.json.JsonValue;

/// A service's id. 25 digits of base 36, see [Ids].
@JsonValue
public record ServiceId(String text) implements Comparable<ServiceId> {
    @Override public int compareTo(ServiceId other) {
        return text.compareTo(other.text);
    }

    @Override public String toString() {
        return text;
    }
}
