package io.tidemark.broker.api.share;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.coordinator.share.Queues;
import io.tidemark.broker.coordinator.share.ShareContext;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.partition.loop.OnLoops;
import io.tidemark.broker.partition.loop.PartitionLoop;
import java.util.List;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ShareAcknowledgeResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;

/**
 * Handles ShareFetch and ShareAcknowledge: finds the session of the request, and starts a {@link ShareCall} on its
 * loop.
 *
 * @param maxBytes the broker's {@code fetch.max.bytes}
 */
public record ShareHandler(Queues queues, ShareSessions sessions, int maxBytes) implements ApiHandler {
    private static final int LONGEST_REFUSAL_MS = 5_000;

    @Override
    public void handle(Call call) {
        ShareContext context = queues.context();
        String off = context.settings().refusal();
        if (off != null) {
            refuse(call, Errors.UNSUPPORTED_VERSION, off);
            return;
        }
        ShareRequest request = call.body().data() instanceof ShareFetchRequestData fetch
                ? ShareRequest.of(fetch)
                : ShareRequest.of((ShareAcknowledgeRequestData) call.body().data());
        String problem = request.problem(context.image().get());
        ShareSession session = sessions.find(request.group, request.member);
        if (problem != null) {
            refuse(call, Errors.INVALID_REQUEST, problem);
        } else if (request.epoch == ShareRequest.OPENING_EPOCH) {
            PartitionLoop home = context.partitions().loop(call.loopIndex());
            onLoop(call, home, () -> open(call, request, home));
        } else if (session == null) {
            refuse(call, Errors.SHARE_SESSION_NOT_FOUND, null);
        } else {
            onLoop(call, session.home(), () -> proceed(call, request, session));
        }
    }

    /** A worker waits, because the order of requests lasts only until it returns. */
    private static void onLoop(Call call, PartitionLoop loop, Runnable work) {
        if (call.onWorker()) {
            OnLoops.ask(List.of(loop), same -> {
                work.run();
                return true;
            });
        } else {
            loop.execute(work);
        }
    }

    private void open(Call call, ShareRequest request, PartitionLoop home) {
        ShareSession session = new ShareSession(queues, home, request, call);
        if (request.fetch == null || !call.connectionOpen()) {
            refuse(call, Errors.INVALID_SHARE_SESSION_EPOCH, "only a ShareFetch opens a session");
        } else if (sessions.open(session, call)) {
            start(call, request, session);
        } else {
            refuseLater(call, request, home, "raise group.share.max.share.sessions of the brokers");
        }
    }

    private void proceed(Call call, ShareRequest request, ShareSession session) {
        if (session.isOver()) {
            refuse(call, Errors.SHARE_SESSION_NOT_FOUND, null);
        } else if (session.advance(request.epoch)) {
            session.hurry();
            start(call, request, session);
        } else {
            refuse(call, Errors.INVALID_SHARE_SESSION_EPOCH, null);
        }
    }

    private void start(Call call, ShareRequest request, ShareSession session) {
        boolean closes = request.epoch == ShareRequest.CLOSING_EPOCH;
        session.home().refreshTime();
        if (request.fetch != null
                && !closes
                && !sessions.update(session, request, queues.context().image().get())) {
            refuseLater(call, request, session.home(), "share sessions have too many partitions for the broker's heap");
            return;
        }
        new ShareCall(call, request, session, queues, maxBytes).start();
        if (closes) {
            sessions.close(session);
        }
    }

    /** Delays the refusal of a session beyond the limits, because the client would retry at once (Q5.1). */
    private static void refuseLater(Call call, ShareRequest request, PartitionLoop home, String message) {
        home.at(
                home.refreshTime().ms() + Math.min(LONGEST_REFUSAL_MS, request.fetch.maxWaitMs()),
                () -> refuse(call, Errors.SHARE_SESSION_LIMIT_REACHED, message));
    }

    private static void refuse(Call call, Errors error, String message) {
        AbstractResponse response = call.body().getErrorResponse(0, error.exception());
        if (response instanceof ShareFetchResponse fetch) {
            fetch.data().setErrorMessage(message);
        } else {
            ((ShareAcknowledgeResponse) response).data().setErrorMessage(message);
        }
        call.respond(response);
    }
}
