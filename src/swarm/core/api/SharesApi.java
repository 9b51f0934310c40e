package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import java.util.List;
import swarm.core.model.NodeId;
import swarm.core.model.Service;
import swarm.core.model.Slot;
import swarm.core.model.Task;
import swarm.core.slots.NewTask;
import swarm.core.slots.Shares;

/// Answers clients' questions about the [Shares] of a slot.
final class SharesApi {
    public record Missing(List<String> sources) { }

    private SharesApi() { }

    /// `GET /services/ID/missing-shares?slot=N&node=ID`: the sources of the slot's shares, if the
    /// node has not mounted them all. The slots of jobs count from 0 for clients.
    static Route missing(String id, ApiRequest request) throws ApiException {
        refuseIf(!request.value("slot").matches("[0-9]{1,9}"), 400,
                "cannot show the missing shares: give a slot's number as \"slot\"");
        return new Route.Read((view, _) -> {
            Service service = Lookup.service(view, id);
            long number = Long.parseLong(request.value("slot")) + (service.isJob() ? 1 : 0);
            Task task = NewTask.sample(Slot.numbered(service.id(), number), service, view);
            List<String> missing = new Shares(task, view)
                    .missingOn(view.node(new NodeId(request.value("node"))).stream());
            return ApiResponse.ok(new Missing(missing));
        });
    }
}
