package dev.topoxy.core.session;

import dev.topoxy.core.filter.Call;
import dev.topoxy.core.tap.Observers;
import dev.topoxy.core.tap.Tap;
import dev.topoxy.core.wire.Messages;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Sends a filtered request to the broker, and shows the request and the broker's response to observers as if there were
 * no filter. Used if the filters of an API only change responses.
 *
 * <p>Observers get relayed traffic through a {@link Tap}, which reads frames. This class therefore encodes the decoded
 * messages again.
 */
final class TappedCall {

    private TappedCall() {}

    /** Sends the request to the broker, and returns the response. The client's next request must not have started. */
    static <R extends ApiMessage> CompletableFuture<R> proceed(Call call, ApiMessage request, Observers observers) {
        Tap tap = observers.tap(request.apiKey(), call.version());
        if (tap == null) {
            return call.proceed(request);
        }
        return CompletableFuture.completedFuture(request)
                .thenAccept(sent -> showRequest(tap, sent, call))
                .thenCompose(shown -> call.<R>proceed(request))
                .thenApply(response -> showResponse(tap, response, call))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        tap.release();
                    }
                });
    }

    private static void showRequest(Tap tap, ApiMessage request, Call call) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(call.version())
                .setCorrelationId(call.context().correlationId())
                .setClientId(call.context().clientId());
        ByteBuf frame = Messages.requestFrame(PooledByteBufAllocator.DEFAULT, header, request);
        tap.before((bytes, last) -> bytes.release()).accept(frame, true);
    }

    private static <R extends ApiMessage> R showResponse(Tap tap, R response, Call call) {
        ApiKeys api = ApiKeys.forId(response.apiKey());
        ByteBuf frame = Messages.responseFrame(
                PooledByteBufAllocator.DEFAULT,
                api,
                call.version(),
                call.context().correlationId(),
                response);
        var unused = tap.startResponse();
        tap.response(frame, true);
        frame.release();
        return response;
    }
}
