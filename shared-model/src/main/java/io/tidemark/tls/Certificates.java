package io.tidemark.tls;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.tidemark.config.ConfigException;
import io.tidemark.config.Keys;
import io.tidemark.config.Variables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the certificate and the trust store of one listener or tool, and reads their files again when they change
 * (U1.6). A file that fails a check changes nothing but the warnings. Thread-safe.
 */
public final class Certificates implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Certificates.class);

    private static final String INTERVAL = "ssl.reload.interval.ms";
    private static final Duration SOON = Duration.ofDays(30);
    private static final Duration VERY_SOON = Duration.ofDays(7);

    private static final ScheduledExecutorService WATCHER =
            Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("certificates")
                    .build());

    private final String listener;
    private final Map<String, String> keys;
    private final TlsPolicy policy;
    private final CurrentKey current;
    private final CurrentTrust trust;
    private final SSLContext context;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    /** Why the files on disk are not in use; null if they are. */
    private volatile String problem;

    // Guarded by this.
    private List<Object> stamps;
    private List<String> logged = List.of();
    private boolean trustsItself;
    private Future<?> watching;

    private Certificates(String listener, Map<String, String> keys) throws GeneralSecurityException, IOException {
        this.listener = listener;
        this.keys = Map.copyOf(keys);
        this.policy = TlsPolicy.of(keys);
        this.stamps = stamps();
        this.current = new CurrentKey(KeyMaterial.read(keys));
        this.trust = new CurrentTrust(current::material);
        this.context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {current}, new TrustManager[] {trust}, null);
    }

    /**
     * Reads and checks the stores that Kafka's {@code ssl.*} keys name. Throws ConfigException if they cannot be used.
     *
     * @param listener name for messages and metrics
     */
    public static Certificates open(String listener, Map<String, String> keys) {
        try {
            return new Certificates(listener, keys);
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw refusal(listener, reason(e));
        }
    }

    private static ConfigException refusal(String listener, String reason) {
        return new ConfigException("TLS of " + listener, List.of(reason));
    }

    private static String reason(Exception failure) {
        return failure instanceof IllegalArgumentException
                ? failure.getMessage()
                : Throwables.getCausalChain(failure).stream()
                        .map(Throwable::getMessage)
                        .filter(Objects::nonNull)
                        .distinct()
                        .collect(Collectors.joining(": "));
    }

    /**
     * Requires from now on that the trust store accepts the own certificate, as it must on a port where nodes with the
     * same trust store call each other. Throws ConfigException if it does not.
     */
    public synchronized void requireOwnTrust() {
        trustsItself = true;
        try {
            checkOwnTrust(material());
        } catch (IllegalArgumentException e) {
            throw refusal(listener, e.getMessage());
        }
    }

    private void checkOwnTrust(KeyMaterial material) {
        if (trustsItself
                && material.own() != null
                && !material.trusts(material.chain().toArray(X509Certificate[]::new))) {
            throw new IllegalArgumentException("the trust store does not accept this node's own certificate,"
                    + " so other nodes would refuse it; add the issuer "
                    + material.own().getIssuerX500Principal() + " to ssl.truststore.location");
        }
    }

    /** Calls {@link #look} every {@code ssl.reload.interval.ms} until {@link #close}. */
    public synchronized void watch() {
        if (watching == null) {
            long ms = Long.parseLong(
                    keys.getOrDefault(INTERVAL, Keys.get(INTERVAL).standard()));
            watching = WATCHER.scheduleWithFixedDelay(this::look, 0, ms, TimeUnit.MILLISECONDS);
        }
    }

    /** Reads the files again if they have changed, and logs new warnings. Blocks. */
    public synchronized void look() {
        List<Object> now = stamps();
        if (!now.equals(stamps) || problem != null) {
            stamps = now;
            reload();
        }
        List<String> warnings = warnings();
        warnings.stream()
                .filter(warning -> !logged.contains(warning))
                .map(Variables::explain)
                .forEach(LOG::warn);
        logged = warnings;
    }

    private void reload() {
        try {
            KeyMaterial newer = KeyMaterial.read(keys);
            checkSuccessor(own(), newer.own());
            checkOwnTrust(newer);
            current.replace(newer);
            problem = null;
            listeners.forEach(this::announce);
            LOG.info("{} uses new certificates; its own is valid until {}", listener, expires());
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            problem = listener + " keeps its certificates, because the new files cannot be used: " + reason(e);
        }
    }

    /** One part that cannot use the new key must not keep the others from using the new trust store. */
    private void announce(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            problem = listener + " cannot use all of its new files: " + reason(e);
        }
    }

    private void checkSuccessor(X509Certificate old, X509Certificate newer) throws CertificateParsingException {
        if (old == null || newer == null) {
            return;
        }
        if (!allows("ssl.allow.dn.changes") && !old.getSubjectX500Principal().equals(newer.getSubjectX500Principal())) {
            throw new IllegalArgumentException("the subject would change from " + old.getSubjectX500Principal() + " to "
                    + newer.getSubjectX500Principal() + " (ssl.allow.dn.changes)");
        }
        List<Object> lost = names(old);
        lost.removeAll(names(newer));
        if (!allows("ssl.allow.san.changes") && !lost.isEmpty()) {
            throw new IllegalArgumentException("the certificate lacks the names " + lost + " (ssl.allow.san.changes)");
        }
    }

    private boolean allows(String key) {
        return Boolean.parseBoolean(keys.get(key));
    }

    private static List<Object> names(X509Certificate certificate) throws CertificateParsingException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        List<Object> names = new ArrayList<>();
        if (all != null) {
            all.stream()
                    .map(name -> name.get(1))
                    .filter(String.class::isInstance)
                    .forEach(names::add);
        }
        return names;
    }

    /** Returns size, time and inode of each file, through symbolic links. */
    private List<Object> stamps() {
        List<Object> all = new ArrayList<>();
        for (String key : List.of(KeyMaterial.KEY_STORE, KeyMaterial.TRUST_STORE)) {
            for (Path path : MountedSecret.files(keys.getOrDefault(key, ""))) {
                try {
                    BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
                    all.add(file.size() + " " + file.lastModifiedTime() + " " + file.fileKey());
                } catch (IOException e) {
                    all.add(e.toString());
                }
            }
        }
        return all;
    }

    /** Runs {@code listener} after each renewal, on the thread that has read the files. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public String listener() {
        return listener;
    }

    /** Returns the content of the stores that is in use now. */
    public KeyMaterial material() {
        return current.material();
    }

    public TlsPolicy policy() {
        return policy;
    }

    /** Returns a key manager that follows renewals. */
    public X509ExtendedKeyManager keyManager() {
        return current;
    }

    /** Returns a trust manager that follows renewals. */
    public X509ExtendedTrustManager trustManager() {
        return trust;
    }

    /** Returns a context that follows renewals. A resumed session skips its check of the peer: see {@link #trusts}. */
    public SSLContext context() {
        return context;
    }

    /** Returns new parameters with the versions and suites of {@link #policy}. */
    public SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters(
                policy.suites().toArray(String[]::new), policy.protocols().toArray(String[]::new));
        parameters.setUseCipherSuitesOrder(true);
        return parameters;
    }

    /** True if the current trust store accepts this chain, and it has not expired. Verifies signatures. */
    public boolean trusts(X509Certificate[] peerChain) {
        return material().trusts(peerChain);
    }

    /** Returns the own certificate; null without a key store. */
    public X509Certificate own() {
        return material().own();
    }

    /** Returns when the first certificate of the own chain expires; {@link Instant#MAX} without a key store. */
    public Instant expires() {
        return material().chain().stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Instant::compareTo)
                .orElse(Instant.MAX);
    }

    /** Returns sentences about files that were refused, and about a certificate that expires within 30 days. */
    public List<String> warnings() {
        return Stream.concat(refusal().stream(), expiry().stream()).toList();
    }

    /** Returns a sentence while new files cannot be used. */
    public Optional<String> refusal() {
        return Optional.ofNullable(problem);
    }

    /** Returns a sentence if the certificate expires within 30 days. */
    public Optional<String> expiry() {
        Instant end = expires();
        Instant now = Instant.now();
        if (!end.isBefore(now.plus(SOON))) {
            return Optional.empty();
        }
        String when = end.isBefore(now)
                ? "has expired"
                : "expires within " + (end.isBefore(now.plus(VERY_SOON)) ? VERY_SOON : SOON).toDays() + " days";
        return Optional.of("the certificate of " + listener + " " + when + " (" + end
                + "); replace its file or secret. With an inventory, run 'tidemark cluster secure rotate'");
    }

    @Override
    public synchronized void close() {
        if (watching != null) {
            watching.cancel(false);
        }
    }
}
