package io.tidemark.quorum.ratis;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.codec.QueryCodec.QueryFailedException;
import io.tidemark.model.codec.UnreadableException;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.QuorumQuery;
import io.tidemark.model.metadata.QuorumQuery.HistoryAnswer;
import io.tidemark.model.metadata.QuorumQuery.KeyframeRef;
import io.tidemark.model.metadata.QuorumQuery.StoredEntry;
import io.tidemark.quorum.files.Finding;
import io.tidemark.quorum.files.MetadataSource;
import io.tidemark.quorum.files.RawEntry;
import io.tidemark.tls.NodeIdentity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Reads the log of a running controller, page by page. The controller reads its own files for this, on a thread that
 * nothing else waits for. Entries that are not committed there yet are left out.
 */
public final class LiveSource implements MetadataSource {
    private static final long TIMEOUT_MS = 10_000;
    private static final int PAGE_BYTES = 2 * 1024 * 1024;

    /** How long the controller may hold a poll while there are no new entries; below the timeout. */
    private static final int WAIT_MS = 5_000;

    /** Interval between polls that the controller cannot hold. */
    private static final int SHORT_POLL_MS = 100;

    private final ControllerClient client;
    private final QuorumRpc rpc;
    private final Consumer<Finding> findings;
    private volatile HistoryAnswer latest;

    private LiveSource(ControllerClient client, QuorumRpc rpc, Consumer<Finding> findings) {
        this.client = client;
        this.rpc = rpc;
        this.findings = findings;
    }

    /**
     * Connects to the controller {@code wanted}, or to the first one that answers if that is null. Throws IOException
     * with the reason of every controller if none answers.
     */
    public static LiveSource connect(
            List<QuorumVoter> controllers, String clusterId, QuorumRpc rpc, Integer wanted, Consumer<Finding> findings)
            throws IOException {
        List<String> problems = new ArrayList<>();
        for (QuorumVoter controller : controllers) {
            if (wanted == null || wanted == controller.id()) {
                LiveSource source = tryOne(controller, controllers, clusterId, rpc, findings, problems);
                if (source != null) {
                    return source;
                }
            }
        }
        throw new IOException(problems.isEmpty() ? "unknown controller " + wanted : String.join("; ", problems));
    }

    /** Connects to all controllers that answer and reports the others to {@code silent}. Throws IOException if none answers. */
    public static List<LiveSource> connectAll(
            List<QuorumVoter> controllers,
            String clusterId,
            QuorumRpc rpc,
            Consumer<Finding> findings,
            Consumer<String> silent)
            throws IOException {
        List<String> problems = new ArrayList<>();
        List<LiveSource> sources = new ArrayList<>();
        for (QuorumVoter controller : controllers) {
            LiveSource source = tryOne(controller, controllers, clusterId, rpc, findings, problems);
            if (source != null) {
                sources.add(source);
            }
        }
        if (sources.isEmpty()) {
            throw new IOException(String.join("; ", problems));
        }
        problems.forEach(silent);
        return sources;
    }

    /** Connects a controller to another one. Throws IOException or QueryFailedException if that one does not answer. */
    static LiveSource ofPeer(QuorumSettings own, QuorumVoter peer) throws IOException {
        ControllerClient client = new ControllerClient(
                peer, List.of(peer), own.clusterId(), own.rpc(), own.security().identity(), TIMEOUT_MS);
        return opened(client, own.rpc(), finding -> {});
    }

    /** Connects a broker to a controller. Throws like {@link #ofPeer}. */
    public static LiveSource ofBroker(
            QuorumVoter controller, String clusterId, QuorumRpc rpc, Optional<NodeIdentity> identity, long timeoutMs)
            throws IOException {
        return opened(
                new ControllerClient(controller, List.of(controller), clusterId, rpc, identity, timeoutMs),
                rpc,
                finding -> {});
    }

    /** Brings {@link #committed} and {@link #keyframes} up to date. */
    public void refresh() throws IOException {
        page(Long.MAX_VALUE);
    }

    private static LiveSource opened(ControllerClient client, QuorumRpc rpc, Consumer<Finding> findings)
            throws IOException {
        LiveSource source = new LiveSource(client, rpc, findings);
        try {
            source.refresh();
            return source;
        } catch (IOException | RuntimeException e) {
            client.close();
            throw e;
        }
    }

    private static LiveSource tryOne(
            QuorumVoter controller,
            List<QuorumVoter> all,
            String clusterId,
            QuorumRpc rpc,
            Consumer<Finding> findings,
            List<String> problems)
            throws IOException {
        ControllerClient client = new ControllerClient(controller, all, clusterId, rpc, TIMEOUT_MS);
        try {
            return opened(client, rpc, findings);
        } catch (IOException | QueryFailedException | UnreadableException e) {
            problems.add("controller " + controller.id() + " (" + controller.address() + ") does not answer: "
                    + ControllerClient.firstLine(e));
            return null;
        }
    }

    @Override
    public String name() {
        return "controller " + client.controller().id() + " ("
                + client.controller().address() + ")";
    }

    private HistoryAnswer page(long from) throws IOException {
        latest = QueryCodec.decodeHistory(client.ask(new QuorumQuery.ReadHistory(from, PAGE_BYTES)));
        for (String finding : latest.findings()) {
            findings.accept(Finding.damage(null, -1, name() + ": " + finding));
        }
        return latest;
    }

    @Override
    public List<Keyframe> keyframes() {
        return latest.keyframes().stream().<Keyframe>map(Remote::new).toList();
    }

    private final class Remote implements Keyframe {
        private final KeyframeRef ref;

        Remote(KeyframeRef ref) {
            this.ref = ref;
        }

        @Override
        public long term() {
            return ref.term();
        }

        @Override
        public long index() {
            return ref.index();
        }

        @Override
        public ClusterImage load() throws IOException {
            try {
                return QueryCodec.decodeKeyframe(client.ask(new QuorumQuery.ReadKeyframe(ref.index())));
            } catch (QueryFailedException e) {
                findings.accept(Finding.note(null, -1, name() + ": " + e.getMessage()));
                return null;
            }
        }
    }

    @Override
    public QuorumQuery.Recovery recovery() throws IOException {
        QuorumQuery.Poll poll = new QuorumQuery.Poll(committed() + 1, 0, 1, QuorumQuery.Poll.ANY_QUORUM);
        QuorumQuery.QuorumIdentity quorum =
                QueryCodec.decodePoll(client.ask(poll)).quorum();
        if (quorum == null) {
            throw new IOException(name() + " does not say whether its quorum was restored from an image");
        }
        return quorum.recovery();
    }

    @Override
    public long committed() {
        return latest.committed();
    }

    @Override
    public void read(long from, long to, Visitor visitor) throws IOException {
        long next = from;
        boolean first = true;
        while (next <= to) {
            HistoryAnswer page = page(next);
            if (page.entries().isEmpty()) {
                return;
            }
            for (StoredEntry entry : page.entries()) {
                if (!first && entry.index() > next && next <= page.committed()) {
                    gap(next, entry.index() - 1, page, visitor);
                }
                if (entry.index() > to || entry.index() > page.committed()) {
                    return;
                }
                first = false;
                if (!visitor.entry(raw(entry))) {
                    return;
                }
                next = entry.index() + 1;
            }
        }
    }

    private static void gap(long first, long last, HistoryAnswer page, Visitor visitor) throws IOException {
        visitor.gap(first, last, page.keyframes().stream().anyMatch(keyframe -> keyframe.index() == last));
    }

    private static RawEntry raw(StoredEntry entry) throws IOException {
        RawEntry.Kind[] kinds = RawEntry.Kind.values();
        if (entry.kind() < 0 || entry.kind() >= kinds.length) {
            throw new IOException(
                    "the controller sent an entry of kind " + entry.kind() + ", which this version does not know");
        }
        return new RawEntry(
                entry.term(), entry.index(), kinds[entry.kind()], entry.bytes(), entry.commitIndex(), null, -1);
    }

    /** Waits a few seconds for a metadata entry at or after that index; returns true if there is one. */
    public boolean await(long index) throws IOException {
        if (rpc == QuorumRpc.GRPC) {
            return news(index, WAIT_MS);
        }
        // With Netty a controller has one thread for each connection, so a poll must not block there.
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(WAIT_MS);
        boolean news = news(index, 0);
        while (!news && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SHORT_POLL_MS));
            news = news(index, 0);
        }
        return news;
    }

    private boolean news(long index, int waitMs) throws IOException {
        QuorumQuery.PollAnswer answer = QueryCodec.decodePoll(client.ask(new QuorumQuery.Poll(index, waitMs, 1)));
        return answer.image() != null || !answer.entries().isEmpty();
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
