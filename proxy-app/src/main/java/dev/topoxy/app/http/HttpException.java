package dev.topoxy.app.http;

/** Ends a request with an error response. The message is for the client, and must not repeat text from the request. */
public final class HttpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    public HttpException(int status, String message) {
        super(message);
        this.status = status;
    }

    public static HttpException badRequest(String message) {
        return new HttpException(400, message);
    }

    public static HttpException notFound(String message) {
        return new HttpException(404, message);
    }

    AdminResponse response() {
        return AdminResponse.problem(status, String.valueOf(getMessage()));
    }
}
