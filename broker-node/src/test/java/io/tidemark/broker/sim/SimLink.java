package io.tidemark.broker.sim;

import io.tidemark.broker.api.records.RecordBytes;
import io.tidemark.broker.core.replica.FetchAhead;
import io.tidemark.broker.net.RegionRecords;
import io.tidemark.broker.net.peer.PeerCallback;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.net.peer.PeerResponse;
import io.tidemark.broker.partition.traffic.AheadField;
import io.tidemark.broker.partition.traffic.OverlapFields;
import io.tidemark.model.metadata.MetadataLevel;
import java.io.IOException;
import java.util.ArrayDeque;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;

/**
 * Simulates a connection between two processes: requests and responses arrive in order, or the connection ends. A
 * request that was sent may still be processed after that.
 */
final class SimLink implements PeerLink {
    private static final long REQUEST_TIMEOUT_MICROS = 2_000_000;
    private static final long REFUSED_MICROS = 400;

    private final Simulation sim;
    private final Process from;
    /** The loop of the connection in the sending process. */
    private final SimLoop loop;

    private final int to;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    /** The process at the other end; known after the first request. */
    private Process peer;

    /** The loop of the connection in the other process. */
    private int peerLoop;

    private boolean ended;
    private long lastArrival;
    private long lastReturn;

    private static final class Pending {
        private final PeerCallback callback;
        private boolean done;
        private boolean arrived;
        private AbstractResponse response;

        private Pending(PeerCallback callback) {
            this.callback = callback;
        }
    }

    SimLink(Simulation sim, Process from, SimLoop loop, int to) {
        this.sim = sim;
        this.from = from;
        this.loop = loop;
        this.to = to;
    }

    @Override
    public boolean usable() {
        return !ended;
    }

    @Override
    public void close() {
        end("closed here");
    }

    private void end(String why) {
        if (ended) {
            return;
        }
        ended = true;
        sim.trace().note("link ends", from.id(), to, why);
        for (Pending waiting : pending) {
            fail(waiting, why);
        }
        pending.clear();
    }

    private void fail(Pending waiting, String why) {
        if (!waiting.done) {
            waiting.done = true;
            loop.later(1, () -> waiting.callback.failed(new IOException(why)));
        }
    }

    @Override
    public void send(AbstractRequest request, PeerCallback callback) {
        Pending waiting = new Pending(callback);
        if (ended) {
            fail(waiting, "the link has ended");
            return;
        }
        pending.add(waiting);
        if (request instanceof FetchRequest fetch) {
            checkWrittenEnds(fetch);
        }
        Network.Fate drawn = sim.network().fate(from.id(), to, request.apiKey());
        Network.Fate fate = drawn == Network.Fate.TWICE ? Network.Fate.DELIVERED : drawn;
        if (fate == Network.Fate.DELIVERED && isLateMarker(request)) {
            fate = Network.Fate.LATE;
        }
        long now = sim.queue().now();
        if (fate != Network.Fate.DELIVERED) {
            sim.trace().note("link trouble", from.id(), to, request.apiKey().name, fate.name());
        }
        if (fate == Network.Fate.LATE) {
            lastArrival = Math.max(lastArrival, now + sim.network().lateness());
            arriveAt(lastArrival, request, waiting, fate);
            loop.later(sim.chance().delay(500, 20_000), () -> end("reset"));
        } else if (fate == Network.Fate.LOST) {
            // Everything that follows on this connection is lost too.
            lastArrival = Long.MAX_VALUE;
        } else if (lastArrival < Long.MAX_VALUE) {
            lastArrival = Math.max(lastArrival, now + sim.network().delay(from.id(), to));
            arriveAt(lastArrival, request, waiting, fate);
        }
        sim.queue().after(REQUEST_TIMEOUT_MICROS, () -> {
            if (!waiting.done && from.alive()) {
                end("request timeout");
            }
        });
    }

    /** B50. */
    private void checkWrittenEnds(FetchRequest fetch) {
        for (FetchRequestData.FetchTopic topic : fetch.data().topics()) {
            for (FetchRequestData.FetchPartition row : topic.partitions()) {
                long writtenEnd = AheadField.writtenEnd(row);
                if (writtenEnd != FetchAhead.OFF && sim.plan().metadataLevel() < MetadataLevel.FETCH_AHEAD) {
                    throw new Violation(
                            "B50", "broker " + from.id() + " fetches ahead at a lower metadata level: " + row);
                }
                if (writtenEnd > row.fetchOffset()) {
                    sim.checks().care.seen.add("a follower fetches ahead");
                }
            }
        }
    }

    private boolean isLateMarker(AbstractRequest request) {
        return request instanceof WriteTxnMarkersRequest
                && sim.plan().get(Setting.LATE_MARKERS) == 1
                && sim.faultsGoOn()
                && sim.chance().oneIn(3);
    }

    private void arriveAt(long at, AbstractRequest request, Pending waiting, Network.Fate fate) {
        boolean answered = fate == Network.Fate.DELIVERED || fate == Network.Fate.ANSWER_LATE;
        sim.queue().at(at, () -> {
            Process there = sim.machine(to).process();
            if (peer == null) {
                peer = there;
                peerLoop = there == null ? 0 : there.anyLoop();
            }
            if (there == null || !there.answers() || there != peer) {
                loop.later(REFUSED_MICROS, () -> end("refused"));
                return;
            }
            if (request instanceof WriteTxnMarkersRequest markers) {
                sim.transactions().situations().markersArrive(to, markers);
            }
            there.serve(peerLoop, request, response -> {
                AbstractResponse inMemory = inMemory(response);
                if (!answered || !sim.network().reaches(to, from.id())) {
                    lastReturn = Long.MAX_VALUE;
                }
                if (lastReturn == Long.MAX_VALUE) {
                    return;
                }
                lastReturn =
                        Math.max(lastReturn, sim.queue().now() + sim.network().delay(to, from.id()));
                lastReturn += fate == Network.Fate.ANSWER_LATE ? sim.network().lateness() : 0;
                loop.at(lastReturn, () -> answered(waiting, inMemory));
            });
        });
    }

    private void answered(Pending waiting, AbstractResponse response) {
        waiting.arrived = true;
        waiting.response = response;
        // When a pause ends early, one response must not overtake another.
        while (!pending.isEmpty() && pending.peek().arrived) {
            Pending first = pending.poll();
            if (first.done) {
                continue;
            }
            if (first.response == null) {
                fail(first, "closed there");
                end("closed there");
                return;
            }
            first.done = true;
            if (first.response instanceof FetchResponse fetch) {
                noteContinuedRows(fetch);
            }
            first.callback.answered(new Response(first.response));
        }
    }

    /** RK11, B50. */
    private void noteContinuedRows(FetchResponse fetch) {
        for (FetchResponseData.FetchableTopicResponse topic : fetch.data().responses()) {
            for (FetchResponseData.PartitionData row : topic.partitions()) {
                if (OverlapFields.offset(row, -1) >= 0 && row.records().sizeInBytes() > 0) {
                    sim.checks().care.seen.add("a follower gets records behind unacknowledged ones");
                }
            }
        }
    }

    /**
     * Copies the records into memory: the broker reads them from its files when it sends the response, not when that
     * arrives.
     */
    static AbstractResponse inMemory(AbstractResponse response) {
        try {
            if (response instanceof FetchResponse fetch) {
                for (FetchResponseData.FetchableTopicResponse topic :
                        fetch.data().responses()) {
                    for (FetchResponseData.PartitionData row : topic.partitions()) {
                        row.setRecords(inMemory(row.records()));
                    }
                }
            } else if (response instanceof ShareFetchResponse fetch) {
                for (ShareFetchResponseData.ShareFetchableTopicResponse topic :
                        fetch.data().responses()) {
                    for (ShareFetchResponseData.PartitionData row : topic.partitions()) {
                        row.setRecords(inMemory(row.records()));
                    }
                }
            }
            return response;
        } catch (IOException e) {
            // The connection breaks in the middle of the response.
            return null;
        }
    }

    private static BaseRecords inMemory(BaseRecords records) throws IOException {
        return records instanceof RegionRecords regions ? RecordBytes.take(regions) : records;
    }

    record Response(AbstractResponse body) implements PeerResponse {
        @Override
        public void retainFrame() {}

        @Override
        public void releaseFrame() {}

        @Override
        public int heldBytes() {
            return 0;
        }
    }
}
