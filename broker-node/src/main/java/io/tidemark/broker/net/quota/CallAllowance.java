package io.tidemark.broker.net.quota;

import io.tidemark.broker.net.Allowance;
import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;

/**
 * Charges one request, and throttles its connection (U5.5). The mute begins as soon as a quota is exceeded and not
 * only with the response, since the connection would hand over further requests in the meantime. The response tells the
 * client how much of the mute is left.
 */
final class CallAllowance implements Allowance {
    private static final double NANOS_PER_PERCENT = 1e7;
    /** Returned by {@link #workBegins} for work that is not timed by itself. */
    private static final long UNTIMED = Long.MIN_VALUE;

    private final Call call;
    private final LongSupplier nanos;
    /** The account of request_percentage; null if there is no such quota. */
    private final Account time;
    /** The account of the bytes or partitions of this API; null if there is no such quota. */
    private final Account volume;

    /** The thread that runs the handler, all of whose time is charged; null once the handler has returned. */
    private Thread handling;

    private long handlingSince;

    /** The account whose throttle ends last; null if the request is not throttled. */
    private Account cause;

    private int throttleMs;
    private long throttledUntil;
    private boolean settled;

    CallAllowance(Call call, Account time, Account volume, LongSupplier nanos) {
        this.call = call;
        this.time = time;
        this.volume = volume;
        this.nanos = nanos;
    }

    /** Passes the call to its handler, and charges the request's bytes and the handler's time. */
    void handle(CallHandler handler) {
        call.chargeTo(this);
        if (volume != null && call.header().apiKey() == ApiKeys.PRODUCE) {
            throttle(volume, volume.charge(call.bytes(), now()));
        } else if (volume != null && call.body() instanceof FetchRequest fetch) {
            // A larger response would be throttled every time.
            int most = (int) Math.min(fetch.maxBytes(), volume.limit().atOnce());
            fetch.data().setMaxBytes(most).setMinBytes(Math.min(fetch.minBytes(), Math.max(1, most)));
        } else if (volume != null && call.body() instanceof ShareFetchRequest fetch) {
            fetch.data()
                    .setMaxBytes((int) Math.min(fetch.maxBytes(), volume.limit().atOnce()));
        }
        handling = Thread.currentThread();
        handlingSince = nanos.getAsLong();
        try {
            handler.handle(call);
        } finally {
            handled();
        }
    }

    private synchronized void handled() {
        if (settled) {
            workEnds(time == null ? UNTIMED : handlingSince);
        } else {
            chargeTime();
        }
        handling = null;
    }

    @Override
    public synchronized boolean takeFetched(int bytes) {
        chargeTime();
        long now = now();
        if (cause != null && now < throttledUntil) {
            throttle(volume, volume == null ? 0 : volume.throttleMs(bytes, now));
            return false;
        } else if (volume == null) {
            return true;
        } else if (volume.isBlank(now)) {
            // One batch may be larger than all that the quota allows at once. It must not stop the consumer for good.
            throttle(volume, volume.charge(bytes, now));
            return true;
        }
        return !throttle(volume, volume.chargeIfAffordable(bytes, now));
    }

    @Override
    public synchronized void chargeAcquired(int bytes) {
        if (volume != null) {
            throttle(volume, volume.charge(bytes, now()));
        }
    }

    @Override
    public synchronized boolean takePartitions(long partitions) {
        if (volume == null || partitions == 0) {
            return true;
        } else if (call.header().apiKey() == ApiKeys.METADATA
                || call.header().apiKey() == ApiKeys.STREAMS_GROUP_HEARTBEAT) {
            // No throttle: the connection also carries the client's records for topics that exist, or its heartbeats.
            int refusedMs = volume.chargeIfAffordable((double) partitions, now());
            if (refusedMs > 0) {
                volume.hold(refusedMs, now());
            }
            return refusedMs == 0;
        } else if (knowsRefusal()) {
            return !throttle(volume, volume.chargeIfAffordable((double) partitions, now()));
        }
        throttle(volume, volume.charge((double) partitions, now()));
        return true;
    }

    /** True if the version of the request has the error THROTTLING_QUOTA_EXCEEDED (U5.7). */
    private boolean knowsRefusal() {
        int first = switch (call.header().apiKey()) {
            case CREATE_TOPICS -> 6;
            case DELETE_TOPICS -> 5;
            default -> 3;
        };
        return call.header().apiVersion() >= first;
    }

    @Override
    public long workBegins() {
        return time == null || handling == Thread.currentThread() ? UNTIMED : nanos.getAsLong();
    }

    @Override
    public void workEnds(long began) {
        if (began != UNTIMED) {
            time.charge((nanos.getAsLong() - began) / NANOS_PER_PERCENT, now());
        }
    }

    @Override
    public synchronized AbstractResponse settle(AbstractResponse response) {
        chargeTime();
        settled = true;
        if (cause == null) {
            return response;
        }
        long now = now();
        cause.throttled(throttleMs, now);
        if (response == null || now >= throttledUntil) {
            return response;
        }
        // All connections share the responses to ApiVersions.
        AbstractResponse own = response instanceof ApiVersionsResponse shared
                ? new ApiVersionsResponse(shared.data().duplicate())
                : response;
        own.maybeSetThrottleTimeMs((int) (throttledUntil - now));
        return own;
    }

    @Override
    public synchronized String heldBy() {
        return cause == null ? null : cause.limit().name();
    }

    /** Charges the handler's time so far, and throttles the connection if its client has used too much time. */
    private void chargeTime() {
        if (time == null) {
            return;
        }
        if (handling != null) {
            long since = handlingSince;
            handlingSince = nanos.getAsLong();
            throttle(time, time.charge((handlingSince - since) / NANOS_PER_PERCENT, now()));
        } else {
            throttle(time, time.throttleMs(0, now()));
        }
    }

    /** Returns true if {@code ms} is a throttle. Of several throttles, the one that ends last counts. */
    private boolean throttle(Account account, int ms) {
        if (ms == 0) {
            return false;
        }
        long now = now();
        long until = now + ms;
        account.hold(ms, now);
        if (cause == null || until > throttledUntil) {
            cause = account;
            throttleMs = ms;
            throttledUntil = until;
            call.mute(ms);
        }
        return true;
    }

    private long now() {
        return ClientQuotas.millis(nanos);
    }
}
