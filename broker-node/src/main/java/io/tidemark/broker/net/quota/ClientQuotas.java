package io.tidemark.broker.net.quota;

import io.tidemark.broker.net.Call;
import io.tidemark.broker.net.CallHandler;
import io.tidemark.config.QuotaWindows;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.node.MetricSink;
import io.tidemark.node.MetricSource;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ProduceRequest;

/**
 * Holds the clients of one broker to their quotas. While no quota is set, a request costs one volatile read (U5.1).
 * Thread-safe.
 *
 * <p>The statistics are Kafka's, but its {@code ClientQuotaManager} is not used: it keeps sensors for any number of
 * client ids of any length, which U5.9 forbids, and starts a thread for each kind of quota.
 */
public final class ClientQuotas implements MetricSource {
    private final QuotaWindows windows;
    private final LongSupplier nanos;
    /** Null while no quota is set. */
    private volatile InForce inForce;

    private record InForce(Map<QuotaEntity, Map<String, Double>> source, Limits limits, Accounts accounts) {}

    /** @param nanos a monotonic clock */
    public ClientQuotas(QuotaWindows windows, LongSupplier nanos) {
        this.windows = windows;
        this.nanos = nanos;
    }

    /** Applies the quotas of a new image. Costs nothing if they are the same instance as before. */
    public synchronized void set(Map<QuotaEntity, Map<String, Double>> quotas) {
        InForce before = inForce;
        if (quotas.isEmpty()) {
            inForce = null;
        } else if (before == null || before.source() != quotas) {
            inForce = new InForce(
                    quotas, new Limits(quotas, windows), before == null ? new Accounts() : before.accounts());
        }
    }

    /**
     * Returns a handler that charges each call and passes it to {@code handler}.
     *
     * @param mayActAsBroker true if the sender of a call may do cluster actions on the call's listener (U5.6)
     */
    public CallHandler around(CallHandler handler, Predicate<Call> mayActAsBroker) {
        return call -> {
            InForce quotas = inForce;
            if (quotas == null
                    || call.peerBroker() >= 0
                    || (BrokerRequests.includes(call.body()) && mayActAsBroker.test(call))) {
                handler.handle(call);
            } else {
                charge(quotas, call, handler);
            }
        };
    }

    private void charge(InForce quotas, Call call, CallHandler handler) {
        boolean unanswered = call.body() instanceof ProduceRequest produce && produce.acks() == 0;
        Account time = unanswered ? null : account(quotas, QuotaKind.REQUEST, call);
        QuotaKind kind = volumeOf(call.header().apiKey());
        Account volume = kind == null ? null : account(quotas, kind, call);
        if (time == null && volume == null) {
            handler.handle(call);
        } else {
            new CallAllowance(call, time, volume, nanos).handle(handler);
        }
    }

    /** Returns the kind of quota that limits the API beside request_percentage; null if there is none. */
    private static QuotaKind volumeOf(ApiKeys api) {
        return switch (api) {
            case PRODUCE -> QuotaKind.PRODUCE;
            case FETCH, SHARE_FETCH -> QuotaKind.FETCH;
            case CREATE_TOPICS, DELETE_TOPICS, CREATE_PARTITIONS, METADATA, STREAMS_GROUP_HEARTBEAT ->
                QuotaKind.MUTATION;
            default -> null;
        };
    }

    private Account account(InForce quotas, QuotaKind kind, Call call) {
        String user = call.principal().getName();
        String client = call.header().clientId();
        Limit limit = quotas.limits().find(kind, user, client);
        return limit == null ? null : quotas.accounts().of(limit, user, client, null, millis(nanos));
    }

    /**
     * Counts a new connection and returns 0 if its address can afford it. Otherwise returns the throttle time (U5.8).
     */
    public int connectionThrottleMs(InetAddress address) {
        InForce quotas = inForce;
        Limit limit = quotas == null ? null : quotas.limits().find(address);
        if (limit == null) {
            return 0;
        }
        long now = millis(nanos);
        Account account = quotas.accounts().of(limit, null, null, address.getHostAddress(), now);
        int throttleMs = account.chargeIfAffordable(1, now);
        if (throttleMs > 0) {
            account.throttled(throttleMs, now);
            account.hold(throttleMs, now);
        }
        return throttleMs;
    }

    @Override
    public void collect(MetricSink sink) {
        InForce quotas = inForce;
        if (quotas != null) {
            quotas.accounts().collect(sink, millis(nanos));
        }
    }

    /** Returns the lines of {@code /warnings}. A line ends as soon as its quota is changed or removed. */
    public List<String> warnings() {
        InForce quotas = inForce;
        return quotas == null
                ? List.of()
                : HeldClient.warnings(quotas.accounts()
                        .held(millis(nanos))
                        .filter(client -> quotas.limits().includes(client.limit())));
    }

    static long millis(LongSupplier nanos) {
        return nanos.getAsLong() / 1_000_000;
    }
}
