package io.tidemark.broker.latency;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The {@link Stamps} of a whole request, from its arrival to the socket, with the facts that its metrics need. It keeps
 * neither the request nor the response, which may be large. The connection passes it to {@link LoopCounts} at the end.
 */
public class RequestStamps extends Stamps {
    // The positions in a timeline. Each stage lasts from one moment to the next.
    static final int UNREAD = 0;
    static final int RECEIVED = 1;
    static final int HANDED_OVER = 2;
    static final int STARTED = 3;
    static final int ADMITTED = 4;
    static final int WORKED = 5;
    static final int RESUMED = 6;
    static final int ANSWERED = 7;
    static final int RELEASED = 8;
    static final int SENT = 9;

    /** The start of a stall during which the request may have been in the socket's buffer. */
    private long unread;

    private long received;
    private long handedOver = AT_ONCE;
    private long answered = NOT_YET;
    private long released = NOT_YET;

    ApiKeys api;
    short version;
    boolean fromFollower;
    String client;
    int bytes;
    int throttleMs;
    String quota = "";
    boolean socketWasFull;

    /** The key of the setting that has delayed cold records for longer than the store has; else empty. */
    String coldLimit = "";

    /** The error codes of the response; null if it has only {@link #successes}. */
    Map<Errors, Integer> errors;

    /** The end of the time that is in the history already, because the response is stuck in the socket. */
    long explainedTo = AT_ONCE;

    public final void received(long unreadSince, long now) {
        unread = unreadSince;
        received = now;
    }

    public final void parsed(RequestHeader header, AbstractRequest body, int size) {
        api = header.apiKey();
        version = body.version();
        fromFollower = body instanceof FetchRequest fetch && fetch.isFromFollower();
        client = header.clientId();
        bytes = size;
    }

    @Override
    public final void coldLimit(String key) {
        coldLimit = key;
    }

    /** Marks the start of a handler that had to wait for a worker or for an earlier request. */
    public final void handedOver(long now) {
        handedOver = now;
    }

    /** True if the handler stamps the end of its work itself, and so needs no {@link #handlerReturned}. */
    public final boolean stampedByHandler() {
        return api == ApiKeys.PRODUCE || api == ApiKeys.FETCH || api == ApiKeys.SHARE_FETCH;
    }

    public final void handlerReturned(long now) {
        worked = now;
    }

    public final void answered(long now) {
        answered = now;
    }

    /** Notes the errors of the response. Kafka's method for that makes a map, which good writes and reads do without. */
    public final void outcome(AbstractResponse response) {
        if (response instanceof FetchResponse fetch) {
            int codes = fetch.data().errorCode();
            int count = 1;
            for (int i = 0; i < fetch.data().responses().size(); i++) {
                List<FetchResponseData.PartitionData> rows =
                        fetch.data().responses().get(i).partitions();
                for (int row = 0; row < rows.size(); row++, count++) {
                    codes |= rows.get(row).errorCode();
                }
            }
            succeeded(codes == 0 ? count : 0);
        }
        errors = successes == 0 ? response.errorCounts() : null;
    }

    public final void throttled(int ms, String byQuota) {
        quota = byQuota == null ? "" : byQuota;
        throttleMs = ms;
    }

    /** Marks the moment at which all earlier responses had left, and this one went to the socket. */
    public final void released(long now) {
        released = Math.min(released, now);
    }

    /** Only a response that the socket did not take at once can have waited for its client. */
    public final void socketWasFull(boolean full) {
        socketWasFull = full;
    }

    /** Fills in the moments of the request, without gaps and in ascending order, so that its stages add up. */
    final void timeline(long[] moments, long now) {
        moments[UNREAD] = unread;
        moments[RECEIVED] = received;
        moments[HANDED_OVER] = handedOver;
        moments[STARTED] = started;
        moments[ADMITTED] = admitted;
        moments[WORKED] = worked;
        moments[RESUMED] = resumed;
        moments[ANSWERED] = answered;
        moments[RELEASED] = released;
        moments[SENT] = now;
        long end = Math.min(answered, now);
        for (int i = RECEIVED; i <= SENT; i++) {
            moments[i] = Math.max(moments[i - 1], Math.min(moments[i], i <= ANSWERED ? end : now));
        }
    }
}
