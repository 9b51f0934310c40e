package swarm.core.api;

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

    /// Returns the response for an error with this code.
    ApiResponse error(String text) {
        return ApiResponse.error(status, text(text));
    }

    /// Returns the error's text with the prefix of this code.
    String text(String text) {
        return "rpc error: code = " + code + " desc = " + text;
    }

    /// The error for an update that was made from an older version of the object.
    static ApiResponse outOfSequence() {
        return UNKNOWN.error(Phrases.OUT_OF_SEQUENCE);
    }
}
