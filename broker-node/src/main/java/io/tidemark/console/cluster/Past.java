package io.tidemark.console.cluster;

import io.tidemark.broker.controllers.link.LinkSettings;
import io.tidemark.config.QuorumVoter;
import io.tidemark.console.http.Refusal;
import io.tidemark.model.MonoTime;
import io.tidemark.model.codec.QueryCodec;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.node.MonoClock;
import io.tidemark.quorum.inspect.HistoryOutline;
import io.tidemark.quorum.inspect.HistoryWindow;
import io.tidemark.quorum.inspect.IncidentSearch;
import io.tidemark.quorum.ratis.ControllerClient;
import io.tidemark.quorum.ratis.LiveSource;
import java.io.IOException;
import java.util.Iterator;
import org.apache.kafka.common.utils.Utils;

/**
 * Gives the console's history pages access to the metadata log. It connects to a controller at the first use, caches
 * what it reads, and fails over to another controller. Calls block. Not thread-safe: the console runs its history calls
 * one at a time.
 */
public final class Past implements AutoCloseable {
    private static final long CACHE_BYTES = 40 << 20;
    private static final long REST_MS = 400;
    private static final long TIMEOUT_MS = 5_000;

    /** The history of one controller. Others may have other gaps, so nothing is carried over to them. */
    public record Reading(LiveSource source, HistoryWindow window, HistoryOutline outline, IncidentSearch incidents) {}

    /** Work that reads the history. */
    public interface Use<T> {
        T of(Reading reading) throws IOException;
    }

    private final Backend backend;
    /** Null while no controller is connected. */
    private Reading reading;
    /** This broker's image as of its last noticed change. The controller's log should reach its index. */
    private ClusterImage wanted = ClusterImage.EMPTY;

    /** True if the last use has found the controller behind this broker. */
    private boolean behind;

    private boolean used;

    /** Until this time, a user counts as still dragging the slider of the history page. */
    private MonoTime movesUntil = MonoClock.SYSTEM.now();

    public Past(Backend backend) {
        this.backend = backend;
    }

    /** Throws a Refusal if no controller can serve it. */
    public <T> T use(Use<T> use) {
        used = true;
        String problem = "";
        Iterator<QuorumVoter> controllers = backend.quorum().controllers().iterator();
        while (reading != null || controllers.hasNext()) {
            try {
                if (reading == null) {
                    connect(controllers.next());
                } else {
                    catchUp();
                }
                return use.of(reading);
            } catch (IOException | QueryCodec.QueryFailedException e) {
                problem = ControllerClient.isClosedPort(ControllerClient.firstLine(e))
                        ? "connection refused"
                        : ControllerClient.firstLine(e);
                close();
            }
        }
        throw Refusal.unavailable(
                "the controllers keep the history, and none of them answers (" + problem + "); start one");
    }

    private void connect(QuorumVoter controller) throws IOException {
        LinkSettings link = backend.link();
        LiveSource source = LiveSource.ofBroker(controller, link.clusterId(), link.rpc(), link.identity(), TIMEOUT_MS);
        reading =
                new Reading(source, new HistoryWindow(source, CACHE_BYTES), new HistoryOutline(), new IncidentSearch());
        behind = false;
    }

    private void catchUp() throws IOException {
        ClusterImage now = backend.image().get();
        // An idle cluster appends empty entries, for which the controller need not read its files.
        wanted = now.hasValuesOf(wanted) ? wanted : now;
        long had = reading.source().committed();
        if (had < wanted.index()) {
            reading.source().refresh();
            if (behind && reading.source().committed() == had) {
                throw new IOException(reading.source().name() + " has fallen behind");
            }
        }
        behind = reading.source().committed() < wanted.index();
    }

    /** Called after a user has gone to a moment of the past. */
    public void sliderMoved() {
        movesUntil = MonoClock.SYSTEM.now().plus(REST_MS);
    }

    /** True while a further step is likely, which should not wait behind other reading. */
    public boolean sliderMoves() {
        return movesUntil.compareTo(MonoClock.SYSTEM.now()) > 0;
    }

    /** Closes unless the history was used since the last call. */
    public void closeIfUnused() {
        if (!used) {
            close();
        }
        used = false;
    }

    /** Frees the memory and the connection. The next use begins anew. */
    @Override
    public void close() {
        if (reading != null) {
            Utils.closeQuietly(reading.source(), "the reader of the history");
            reading = null;
        }
    }
}
