package swarm.core.api;

/// Refuses a request with an error for the client. [ApiRouter#route], [Query#answer] and
/// [WriteOperation#of] turn it into a result. It is checked, so it cannot reach a machine.
public final class ApiException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient ApiResponse answer;

    ApiException(ApiResponse answer) {
        this.answer = answer;
    }

    ApiException(int status, String message) {
        this(ApiResponse.error(status, message));
    }

    public ApiResponse answer() {
        return answer;
    }

    static void refuseIf(boolean broken, int status, String message) throws ApiException {
        if (broken) {
            throw new ApiException(status, message);
        }
    }

    static void refuseIf(boolean broken, GrpcCode code, String message) throws ApiException {
        if (broken) {
            throw code.exception(message);
        }
    }

    /// Refuses a request that uses a feature which this version does not have.
    static void unsupportedIf(boolean used, String feature) throws ApiException {
        if (used) {
            throw new ApiException(Messages.notCarried(feature));
        }
    }
}
