package swarm.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// What a service's tasks get of their host: devices, privileges, shared memory, and the subnet of
/// the addresses that publish its ports. `shmBytes` is 0 for the engine's default. Docker's API has
/// no fields for these, so users set them with labels of the service.
///
/// The labels are parsed when a spec is written, and the result is stored in its [TaskSpec]. A
/// change therefore replaces the tasks, and a manager of an earlier release blocks the write.
public record HostSettings(List<Device> devices, boolean privileged, long shmBytes,
        Optional<Subnet> publishSubnet) {
    public static final String DEVICES = "swarm.devices";
    public static final String PRIVILEGED = "swarm.privileged";
    public static final String SHM_SIZE = "swarm.shm-size";
    public static final String PUBLISH_ADDR = "swarm.publish-addr";
    /// The settings of a service without these labels.
    public static final HostSettings NONE = new HostSettings(List.of(), false, 0, Optional.empty());

    private static final Pattern DEVICE =
            Pattern.compile("(/[^:\\s]+)(?::(/[^:\\s]+))?(?::(?!.*(.).*\\3)([rwm]{1,3}))?");
    private static final String CDI_WORD = "\\p{Alpha}([\\w.-]*\\p{Alnum})?";
    /// A qualified name of the Container Device Interface: VENDOR/CLASS=NAME.
    private static final Pattern CDI_NAME =
            Pattern.compile(CDI_WORD + "/" + CDI_WORD + "=\\p{Alnum}([\\w.:-]*\\p{Alnum})?");
    private static final String LOOPBACK = "127.0.0.0/8";

    /// A device of the host in a container. (Docker's `DeviceMapping`)
    ///
    /// A CDI name is kept in `pathOnHost`, with the other fields empty. A worker of release 4 then
    /// fails the task, as its engine finds no such file. A new field would not be sent to that
    /// worker, and the task would run without the device.
    public record Device(String pathOnHost, String pathInContainer, String cgroupPermissions) {
        boolean isCdi() {
            return !pathOnHost.startsWith("/");
        }
    }

    /// Returns the devices that are given by their paths.
    public List<Device> deviceFiles() {
        return devices.stream().filter(device -> !device.isCdi()).toList();
    }

    /// Returns the names that the engine looks up in its CDI files.
    public List<String> cdiNames() {
        return devices.stream().filter(Device::isCdi).map(Device::pathOnHost).toList();
    }

    /// Returns the settings in a service's labels. An invalid value, which only an earlier release
    /// can have stored, is ignored.
    public static HostSettings of(SortedMap<String, String> labels) {
        return new HostSettings(devices(labels.getOrDefault(DEVICES, "")).orElse(List.of()),
                flag(labels.getOrDefault(PRIVILEGED, "")).orElse(false),
                size(labels.getOrDefault(SHM_SIZE, "")).orElse(0L),
                subnet(labels.getOrDefault(PUBLISH_ADDR, "")));
    }

    /// Returns the form that a label's value must have, if this value is invalid.
    public static Optional<String> expected(String label, String value) {
        return Optional.of(switch (label) {
            case DEVICES -> devices(value).isPresent() ? "" : "HOST-PATH[:CONTAINER-PATH][:rwm] "
                    + "or a CDI name, separated by commas, such as "
                    + "/dev/ttyUSB0:/dev/modem:rw,nvidia.com/gpu=all";
            case PRIVILEGED -> flag(value).isPresent() ? "" : "true or false";
            case SHM_SIZE -> size(value).isPresent() ? "" : "a size above 0, such as 256m or 1g";
            case PUBLISH_ADDR -> subnet(value).isPresent() ? ""
                    : "an IPv4 subnet such as 10.0.0.0/24, an address, or \"loopback\"";
            case String _ -> "";
        }).filter(form -> !form.isEmpty());
    }

    private static Optional<List<Device>> devices(String text) {
        List<Device> devices = new ArrayList<>();
        for (String each : text.split(",", -1)) {
            if (CDI_NAME.matcher(each.strip()).matches()) {
                devices.add(new Device(each.strip(), "", ""));
                continue;
            }
            Matcher parts = DEVICE.matcher(each.strip());
            if (!parts.matches()) {
                return Optional.empty();
            }
            devices.add(new Device(parts.group(1),
                    Optional.ofNullable(parts.group(2)).orElse(parts.group(1)),
                    Optional.ofNullable(parts.group(4)).orElse("rwm")));
        }
        return Optional.of(List.copyOf(devices));
    }

    private static Optional<Boolean> flag(String text) {
        return Optional.of(text.strip()).filter(word -> word.matches("(?i)true|false"))
                .map(Boolean::parseBoolean);
    }

    private static Optional<Long> size(String text) {
        return Units.bytes(text).filter(bytes -> bytes > 0);
    }

    private static Optional<Subnet> subnet(String text) {
        String plain = text.strip();
        if (plain.equals("loopback")) {
            return Subnet.parse(LOOPBACK);
        }
        return Subnet.parse(plain.contains("/") ? plain : plain + "/32");
    }
}
