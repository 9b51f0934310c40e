package swarm.core.model;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The options of the local volume driver that decide which files a volume has. Each is empty if it
/// is not set. Other options, such as a size or a timeout, only change how the files are mounted.
///
/// Source: `docker volume create`, "Driver-specific options"; mount(8).
public record VolumeDevice(String type, String server, String device) {
    private static final VolumeDevice NONE = new VolumeDevice("", "", "");
    private static final String ADDR = "addr=";

    /// Returns the device that a mount asks for; empty if it takes any volume of its name.
    public static Optional<VolumeDevice> wantedBy(Mount mount) {
        return mount.volumeOptions().flatMap(Mount.VolumeOptions::driverConfig)
                .filter(driver -> !mount.source().isEmpty() && Volume.Driver.isLocal(driver.name()))
                .map(driver -> of(driver.options())).filter(device -> !device.equals(NONE));
    }

    /// Reads a driver's options. The spellings of one device give equal results.
    public static VolumeDevice of(SortedMap<String, String> options) {
        List<String> flags = List.of(options.getOrDefault("o", "").split(","));
        String device = options.getOrDefault("device", "").replaceAll("(?<=.)/\\.?(?=/|$)", "");
        if (flags.contains("bind") || flags.contains("rbind")) {
            return new VolumeDevice("bind", "", device);
        }
        Optional<String> addr = flags.stream().filter(flag -> flag.startsWith(ADDR))
                .map(flag -> flag.substring(ADDR.length())).findFirst();
        return switch (options.getOrDefault("type", "")) {
            case "nfs", "nfs4" -> remote("nfs", addr, device, "^[^/]*:");
            case "cifs", "smb3" -> remote("cifs", addr, device, "^//[^/]*");
            case "tmpfs" -> new VolumeDevice("tmpfs", "", "");
            case String type -> new VolumeDevice(type, addr.orElse(""), device);
        };
    }

    /// With `addr`, the kernel ignores the server in the device, which `serverPattern` finds.
    private static VolumeDevice remote(String type, Optional<String> addr, String device,
            String serverPattern) {
        return new VolumeDevice(type, addr.orElse(""),
                addr.isPresent() ? device.replaceFirst(serverPattern, "") : device);
    }

    /// Returns the name of the first option in which the devices differ; empty if they are equal.
    public Optional<String> differenceFrom(VolumeDevice other) {
        if (!type.equals(other.type)) {
            return Optional.of("type");
        }
        if (!server.equals(other.server)) {
            return Optional.of("server");
        }
        return device.equals(other.device) ? Optional.empty() : Optional.of("device");
    }
}
