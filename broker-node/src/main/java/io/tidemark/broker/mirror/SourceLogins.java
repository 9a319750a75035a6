package io.tidemark.broker.mirror;

import com.google.common.util.concurrent.RateLimiter;
import io.tidemark.broker.net.LoopHost;
import io.tidemark.broker.net.mirror.SourceLinks;
import io.tidemark.broker.net.peer.PeerConnection;
import io.tidemark.broker.net.peer.PeerLink;
import io.tidemark.broker.partition.traffic.ReplicationQuota;
import io.tidemark.model.metadata.Endpoint;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Keeps the {@link SourceLogin} and the quota of each mirror for all loops of a broker. A worker reads the file again
 * when a loop connects, so a new password or address needs no restart. The last usable file stays in effect, also if
 * its disk fails. Thread-safe.
 */
public final class SourceLogins {
    private static final double READS_PER_SECOND = 2;

    private final SourceFiles files;
    private final Executor workers;
    private final Map<String, Source> sources = new ConcurrentHashMap<>();

    public SourceLogins(SourceFiles files, Executor workers) {
        this.files = files;
        this.workers = workers;
    }

    /** Returns the links for the fetchers of one loop. */
    public SourceLinks linksOf(LoopHost host) {
        return new SourceLinks() {
            @Override
            public List<Endpoint> bootstrap(String mirror) throws IOException {
                SourceLogin login = source(mirror).login();
                return login == null ? List.of() : login.bootstrap();
            }

            @Override
            public PeerLink open(String mirror, Endpoint endpoint) throws IOException {
                SourceLogin login = source(mirror).login();
                if (login == null) {
                    throw new IOException(files.file(mirror) + " has not been read yet");
                }
                return source(mirror)
                        .queues
                        .computeIfAbsent(endpoint, first -> new LoginQueue())
                        .open(
                                host::execute,
                                () -> PeerConnection.open(
                                        host,
                                        endpoint,
                                        login.settings(),
                                        host.memory().mirrors()));
            }

            @Override
            public ReplicationQuota quota(String mirror) {
                return source(mirror).quota;
            }
        };
    }

    private Source source(String mirror) {
        return sources.computeIfAbsent(mirror, Source::new);
    }

    /** Forgets the secrets of all other mirrors. Does not block. */
    public void keepOnly(Predicate<String> mirrors) {
        sources.forEach((mirror, source) -> {
            if (!mirrors.test(mirror) && sources.remove(mirror, source)) {
                workers.execute(() -> source.replace(null));
            }
        });
    }

    private final class Source {
        private final String mirror;
        private final ReplicationQuota quota = new ReplicationQuota();
        private final Map<Endpoint, LoginQueue> queues = new ConcurrentHashMap<>();
        private final RateLimiter reads = RateLimiter.create(READS_PER_SECOND);
        private final AtomicBoolean reading = new AtomicBoolean();

        /** The properties that {@link #login} was made from. */
        private Map<String, String> properties;

        private volatile SourceLogin login;
        private volatile String problem;

        Source(String mirror) {
            this.mirror = mirror;
        }

        /** Returns null until the file has been read once. */
        SourceLogin login() throws IOException {
            if (reads.tryAcquire() && reading.compareAndSet(false, true)) {
                workers.execute(this::read);
            }
            if (login == null && problem != null) {
                throw new IOException(problem);
            }
            return login;
        }

        private synchronized void read() {
            try {
                Map<String, String> read = files.clientProperties(mirror);
                if (!read.equals(properties) && sources.get(mirror) == this) {
                    replace(SourceLogin.open(files.file(mirror), read));
                    properties = read;
                }
            } catch (IOException e) {
                problem = e.getMessage();
            } finally {
                reading.set(false);
            }
        }

        synchronized void replace(SourceLogin newer) {
            SourceLogin older = login;
            login = newer;
            if (older != null) {
                older.close();
            }
        }
    }
}
