package swarm.http;

/// The head of a response.
///
/// Source: RFC 9112 §4.
public record Response(int status, String reason, Headers headers) {
    /// The reason phrases of the statuses in Docker's API. All other statuses have an empty one.
    private static final String REASONS = "100 Continue,101 UPGRADED,200 OK,201 Created,"
            + "202 Accepted,204 No Content,304 Not Modified,400 Bad Request,401 Unauthorized,"
            + "403 Forbidden,404 Not Found,405 Method Not Allowed,406 Not Acceptable,"
            + "408 Request Timeout,409 Conflict,413 Request Entity Too Large,"
            + "500 Internal Server Error,501 Not Implemented,502 Bad Gateway,"
            + "503 Service Unavailable,";

    public static Response of(int status, Headers headers) {
        int at = REASONS.indexOf(status + " ");
        return new Response(status, at < 0 ? ""
                : REASONS.substring(at + 4, REASONS.indexOf(',', at)), headers);
    }

    /// True if another response to the same request follows. An upgrade is final.
    boolean isInterim() {
        return status < 200 && status != 101;
    }

    /// True if the response has no body, whatever its headers are (RFC 9112 §6.3).
    boolean bodiless() {
        return status < 200 || status == 204 || status == 304;
    }

    /// Returns the length of the body of a response to `method`, in the form that HttpBody takes.
    long length(String method) throws HttpException {
        return method.equals("HEAD") || bodiless() ? 0
                : HttpReader.length(headers, HttpReader.UNTIL_CLOSE);
    }
}
