package io.tidemark.node;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.tidemark.config.HealthConfig;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the HTTP port of a node: {@code /livez}, {@code /readyz} (200 or 503, with the facts as JSON),
 * {@code /insyncz}, {@code /metrics}, and the pages that are added. {@code /} lists all pages. Requests change nothing. The port opens
 * before the node starts its work, so that a long recovery can be watched. {@link HealthGate} secures it.
 */
public final class HealthServer implements AutoCloseable {
    /** This header of a refusal of {@code /problems} says whether the page has a line: "true" or "false". */
    public static final String HAS_PROBLEMS = "Tidemark-Has-Problems";

    /** The page on which a broker names the address of its console. */
    public static final String CONSOLE_PATH = "/console";

    private static final Logger LOG = LoggerFactory.getLogger(HealthServer.class);
    /** Each connection can have a thread, because a client that stalls in its request or handshake blocks one. */
    private static final int MOST_CONNECTIONS = 64;

    private static final long IDLE_THREAD_S = 5;

    /** Longest time in seconds in which a client may send its request. */
    private static final String REQUEST_S = "5";

    /** Longest time in seconds until a client has received its response. */
    private static final String RESPONSE_S = "10";

    /** Callers that are not admitted get the status codes of these pages. */
    private static final Set<String> PROBES = Set.of("/livez", "/readyz", "/insyncz");

    private final HttpServer http;
    private final HealthGate gate;
    private final ThreadPoolExecutor threads;
    private final ScheduledExecutorService ticker;
    private final Metrics metrics = new Metrics();
    private final boolean partitionBeans;
    private volatile IntSupplier replicasToRejoin = () -> 0;

    /** Created by the first tick. Loading the classes takes time that a starting node needs for other work. */
    private volatile MetricBeans beans;

    /** Created by the first request that needs it, since loading its classes takes time. */
    private ProcessMetrics process;

    private final Map<String, Page> pages = new ConcurrentSkipListMap<>();
    private final Map<String, Page> operatorPages = new ConcurrentHashMap<>();
    private final HealthFindings findings = new HealthFindings();
    private volatile Supplier<Readiness> readiness;

    private HealthServer(HttpServer http, HealthGate gate, String name, boolean partitionBeans) {
        this.http = http;
        this.gate = gate;
        this.partitionBeans = partitionBeans;
        ThreadFactory factory = Threads.daemon(name + "-health");
        threads = (ThreadPoolExecutor) Executors.newFixedThreadPool(MOST_CONNECTIONS, factory);
        threads.setKeepAliveTime(IDLE_THREAD_S, TimeUnit.SECONDS);
        threads.allowCoreThreadTimeOut(true);
        ticker = Executors.newSingleThreadScheduledExecutor(factory);
        http.setExecutor(threads);
        http.createContext("/", this::answer);
        add("/livez", query -> Page.Answer.json(200, Map.of("alive", true)));
        add(HealthFindings.WARNINGS, query -> Page.Answer.text(200, findings.warningsText()));
        add(HealthFindings.PROBLEMS, query -> Page.Answer.text(200, findings.problemsText()));
        add(NodeFacts.PATH, query -> Page.Answer.text(200, NodeFacts.ofProcess().text()));
        ready(() -> Readiness.of(false, "starting", Map.of()));
        findings.warnings(FindingKind.SECURITY_GAP, FileWarnings::current);
        findings.unlisted(
                () -> readiness.get().ready() ? List.of() : List.of(FindingKind.NODE_NOT_READY.of("is not ready")));
        FileWarnings.fileOfProcess().map(StartedFile::new).ifPresent(file -> findings.unlisted(file::findings));
        add(new FindingMetrics(findings, threads, MonoClock.SYSTEM));
        for (Spelling spelling : Spelling.values()) {
            add(
                    spelling.path,
                    query -> new Page.Answer(
                            200,
                            PrometheusText.CONTENT_TYPE,
                            PrometheusText.of(metrics.read(), spelling)
                                    + process().text(),
                            Map.of()));
        }
    }

    /**
     * Starts a server at the configured address. Returns null if the configuration has no health port.
     *
     * @param name name of the node, for its threads
     * @throws IOException if the server cannot listen there
     */
    public static HealthServer start(HealthConfig config, String name) throws IOException {
        if (!config.enabled()) {
            return null;
        }
        // The JDK reads these properties once, when the first server of the process is created.
        System.getProperties().putIfAbsent("sun.net.httpserver.maxReqTime", REQUEST_S);
        System.getProperties().putIfAbsent("sun.net.httpserver.maxRspTime", RESPONSE_S);
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", String.valueOf(MOST_CONNECTIONS));
        InetSocketAddress address = config.host().isEmpty()
                ? new InetSocketAddress(config.port())
                : new InetSocketAddress(InetAddress.getByName(config.host()), config.port());
        HealthGate gate = new HealthGate(config);
        PortClaim.make(config.host(), config.port());
        HttpServer http;
        try {
            http = gate.bind(address);
        } catch (BindException e) {
            throw new IOException(
                    "cannot listen on " + address + " for health and metrics (health.port): " + e.getMessage(), e);
        }
        HealthServer server = new HealthServer(http, gate, name, config.partitionBeans());
        http.start();
        server.ticker.scheduleAtFixedRate(server::tick, MeterRates.TICK_S, MeterRates.TICK_S, TimeUnit.SECONDS);
        LOG.info("health and metrics on {}", http.getAddress());
        return server;
    }

    public int port() {
        return http.getAddress().getPort();
    }

    /** Adds a page, or replaces the page with the same path. */
    public void add(String path, Page page) {
        pages.put(path, page);
    }

    /** Adds or replaces a page that needs the operator's rights on a secured node. {@code /} does not list it. */
    public void addForOperator(String path, Page page) {
        operatorPages.put(path, page);
    }

    /** Sets the source of the response to {@code /readyz}. */
    public void ready(Supplier<Readiness> readiness) {
        this.readiness = readiness;
        add("/readyz", query -> {
            Readiness told = readiness.get();
            return Page.Answer.json(told.ready() ? 200 : 503, told.facts());
        });
        add("/insyncz", query -> {
            Readiness told = readiness.get();
            Map<String, Object> facts = new LinkedHashMap<>(told.facts());
            boolean inSync = false;
            if (told.ready()) {
                int missing = replicasToRejoin.getAsInt();
                facts.put("replicasToRejoin", missing);
                inSync = missing == 0;
            }
            facts.put("inSync", inSync);
            return Page.Answer.json(inSync ? 200 : 503, facts);
        });
    }

    /** Keeps {@code /insyncz} from succeeding while the count is above 0. It is read only while the node is ready. */
    public void awaitsReplicas(IntSupplier count) {
        replicasToRejoin = count;
    }

    /** The sources of {@code /problems} and {@code /warnings}. */
    public HealthFindings findings() {
        return findings;
    }

    public void add(MetricSource source) {
        metrics.add(source);
    }

    /** Adds the warnings and the expiry of a listener's certificate (U1.6). */
    public void report(Certificates certificates) {
        CertificateMetrics report = new CertificateMetrics(certificates);
        findings.warnings(report::warnings);
        add(report);
    }

    private synchronized ProcessMetrics process() {
        if (process == null) {
            process = new ProcessMetrics();
        }
        return process;
    }

    private void tick() {
        try {
            if (beans == null) {
                beans = new MetricBeans(ManagementFactory.getPlatformMBeanServer(), metrics, partitionBeans);
            }
            beans.tick();
        } catch (RuntimeException e) {
            LOG.warn("cannot update the MBeans of the metrics", e);
        }
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            Page.Answer answer;
            try {
                answer = answerTo(exchange);
            } catch (RuntimeException e) {
                LOG.warn("cannot answer {}", exchange.getRequestURI(), e);
                answer = Page.Answer.text(500, e + "\n");
            }
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", answer.contentType());
            answer.headers().forEach(exchange.getResponseHeaders()::set);
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(answer.status(), head || body.length == 0 ? -1 : body.length);
            if (!head && body.length > 0) {
                try (OutputStream out = exchange.getResponseBody()) {
                    out.write(body);
                }
            }
        }
    }

    private Page.Answer answerTo(HttpExchange exchange) {
        String method = exchange.getRequestMethod();
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return Page.Answer.text(405, "only GET is supported\n").with("Allow", "GET, HEAD");
        }
        String path = exchange.getRequestURI().getPath();
        if (!gate.admits(exchange)) {
            if (PROBES.contains(path)) {
                return Page.Answer.text(forStranger(path).status(), "");
            }
            Page.Answer refusal = gate.refuse(exchange);
            return path.equals(HealthFindings.PROBLEMS) && refusal.status() == 401
                    ? refusal.with(
                            HAS_PROBLEMS,
                            String.valueOf(!forStranger(path).body().isEmpty()))
                    : refusal;
        }
        if (operatorPages.containsKey(path)) {
            Map<String, String> query = query(exchange.getRequestURI().getRawQuery());
            return gate.refusalOfOperatorPage(exchange)
                    .orElseGet(() -> operatorPages.get(path).answer(query));
        }
        if (pages.containsKey(path)) {
            return page(path, query(exchange.getRequestURI().getRawQuery()));
        }
        String list = String.join("\n", pages.keySet()) + "\n";
        return path.equals("/")
                ? Page.Answer.text(200, list)
                : Page.Answer.text(404, "unknown page; the pages are:\n" + list);
    }

    /** Returns a page that exists, as an admitted caller receives it. */
    public Page.Answer page(String path, Map<String, String> query) {
        return pages.get(path).answer(query);
    }

    /** Ignores the caller's parameters, which could make the page wait, and hides the text of a failure. */
    private Page.Answer forStranger(String probe) {
        try {
            return pages.get(probe).answer(Map.of());
        } catch (RuntimeException e) {
            LOG.warn("cannot answer {}", probe, e);
            return Page.Answer.text(500, "failed\n");
        }
    }

    private static Map<String, String> query(String raw) {
        Map<String, String> query = new HashMap<>();
        if (raw == null) {
            return query;
        }
        for (String part : raw.split("&")) {
            int equals = part.indexOf('=');
            String key = equals < 0 ? part : part.substring(0, equals);
            query.put(decoded(key), equals < 0 ? "" : decoded(part.substring(equals + 1)));
        }
        return query;
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    /** Called before the node closes its parts. The port goes on serving the metrics of those that are left. */
    public void nodeStops() {
        metrics.sourcesClose();
    }

    @Override
    public void close() {
        nodeStops();
        ticker.shutdownNow();
        http.stop(0);
        gate.close();
        threads.shutdownNow();
        MetricBeans registered = beans;
        if (registered != null) {
            // A broker may have a hundred thousand MBeans. A process that ends does not wait until all are
            // unregistered.
            Threads.daemon("health-beans").newThread(registered::close).start();
        }
    }
}
