package swarm.core.api;

import static swarm.core.api.ApiException.refuseIf;

import swarm.core.model.Phrases;

/// The error codes of Docker's manager, each with its HTTP status. The text of such an error starts
/// with the prefix of the remote call that returned it, because clients parse the prefix. Errors of
/// Docker's daemon itself have no prefix.
enum GrpcCode {
    INVALID_ARGUMENT("InvalidArgument", 400), FAILED_PRECONDITION("FailedPrecondition", 400),
    ALREADY_EXISTS("AlreadyExists", 409), UNIMPLEMENTED("Unimplemented", 501),
    UNKNOWN("Unknown", 500);

    private final String code;
    private final int status;

    GrpcCode(String code, int status) {
        this.code = code;
        this.status = status;
    }

    /// Returns the refusal with this code.
    ApiException exception(String text) {
        return new ApiException(status, text(text));
    }

    /// Returns the error's text with the prefix of this code.
    String text(String text) {
        return "rpc error: code = " + code + " desc = " + text;
    }

    /// Refuses an update that was not made from the current version of the object.
    static void checkSequence(boolean current) throws ApiException {
        refuseIf(!current, UNKNOWN, Phrases.OUT_OF_SEQUENCE);
    }
}
