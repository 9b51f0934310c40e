package swarm.core.model;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The name that a service has in its stack, in lower case. `docker stack deploy` names a service
/// `STACK_NAME`, and gives it `NAME` as its last alias on each network.
///
/// @param stack the beginning `STACK_`
public record StackName(String stack, String name) {
    /// Takes a service's name, followed by its aliases. Empty if the service is in no stack.
    public static Optional<StackName> of(List<String> serviceNames) {
        for (String alias : serviceNames.reversed()) {
            String service = serviceNames.getFirst();
            if (service.endsWith("_" + alias)) {
                String stack = service.substring(0, service.length() - alias.length());
                return Optional.of(new StackName(stack, alias.toLowerCase(Locale.ROOT)));
            }
        }
        return Optional.empty();
    }

    /// Returns the form that nodes receive and save, such as `shop_/db`.
    public String text() {
        return stack + "/" + name;
    }
}
