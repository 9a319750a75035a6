package io.tidemark.common.check;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.hash.Hashing;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;

/** An S3 server in memory with the one bucket "bucket". It does all that a store must do, except for its one flaw. */
final class FlawedS3 implements AutoCloseable {
    enum Flaw {
        NONE,
        HIDES_NEW_FILES,
        KEEPS_OLD_CONTENT,
        ENDS_LISTINGS_EARLY,
        LISTS_WRONG_SIZES,
        SHIFTS_RANGES,
        IGNORES_RANGES,
        ACCEPTS_WRONG_CHECKSUMS,
        REFUSES_LARGE_FILES,
        CUTS_LARGE_FILES,
        KEEPS_DELETED_FILES,
        DENIES_LISTS,
        DENIES_READS,
        DENIES_WRITES,
        DENIES_DELETIONS,
        EXPIRES_FILES,
        ARCHIVES_FILES,
        TIERS_FILES,
        TIERS_OTHER_FILES,
        TIERS_AND_EXPIRES_FILES,
        EXPIRES_OTHER_FILES,
        HIDES_RULES,
        KEEPS_VERSIONS
    }

    private static final int LARGE = 10 << 20;

    final NavigableMap<String, byte[]> files = new ConcurrentSkipListMap<>();

    private final Flaw flaw;
    private final HttpServer server;

    FlawedS3(Flaw flaw) throws IOException {
        this.flaw = flaw;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/bucket", exchange -> {
            try (exchange) {
                serve(exchange, exchange.getRequestBody().readAllBytes());
            }
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void serve(HttpExchange exchange, byte[] body) throws IOException {
        String key = exchange.getRequestURI().getPath().replaceFirst("^/bucket/?", "");
        Map<String, String> query = new HashMap<>();
        for (String part :
                Splitter.on('&').split(Objects.toString(exchange.getRequestURI().getQuery(), ""))) {
            query.put(part.replaceFirst("=.*", ""), part.replaceFirst("^[^=]*=?", ""));
        }
        if (query.containsKey("lifecycle")) {
            rules(exchange);
        } else if (query.containsKey("versioning")) {
            String status = flaw == Flaw.KEEPS_VERSIONS ? "<Status>Enabled</Status>" : "";
            send(exchange, 200, "<VersioningConfiguration>" + status + "</VersioningConfiguration>");
        } else if (key.isEmpty()) {
            list(exchange, query);
        } else if (exchange.getRequestMethod().equals("PUT")) {
            put(exchange, key, body);
        } else if (exchange.getRequestMethod().equals("GET")) {
            get(exchange, key);
        } else if (flaw == Flaw.DENIES_DELETIONS) {
            refuse(exchange, 403, "AccessDenied");
        } else {
            files.keySet().removeIf(name -> name.equals(key) && flaw != Flaw.KEEPS_DELETED_FILES);
            send(exchange, 204, "");
        }
    }

    private void rules(HttpExchange exchange) throws IOException {
        String days = "<Expiration><Days>30</Days></Expiration>";
        String tiers = "<Transition><Days>0</Days><StorageClass>INTELLIGENT_TIERING</StorageClass></Transition>";
        String rule = switch (flaw) {
            case TIERS_FILES -> "<Filter><Prefix></Prefix></Filter>" + tiers;
            case TIERS_OTHER_FILES -> "<Filter><Prefix>other/</Prefix></Filter>" + tiers;
            case TIERS_AND_EXPIRES_FILES -> "<Filter><Prefix></Prefix></Filter>" + tiers + days;
            case EXPIRES_FILES -> "<Filter><Prefix></Prefix></Filter>" + days;
            case EXPIRES_OTHER_FILES -> "<Filter><Prefix>other/</Prefix></Filter>" + days;
            case ARCHIVES_FILES ->
                "<Prefix>own/packs/</Prefix><Transition><Days>9</Days><StorageClass>GLACIER</StorageClass></Transition>";
            default -> "";
        };
        if (flaw == Flaw.HIDES_RULES) {
            refuse(exchange, 403, "AccessDenied");
        } else if (rule.isEmpty()) {
            refuse(exchange, 404, "NoSuchLifecycleConfiguration");
        } else {
            send(
                    exchange,
                    200,
                    "<LifecycleConfiguration><Rule><ID>tidy</ID><Status>Enabled</Status>" + rule
                            + "</Rule></LifecycleConfiguration>");
        }
    }

    private void list(HttpExchange exchange, Map<String, String> query) throws IOException {
        if (flaw == Flaw.DENIES_LISTS) {
            refuse(exchange, 403, "AccessDenied");
            return;
        }
        List<String> rest = files.tailMap(query.getOrDefault("continuation-token", "")).keySet().stream()
                .filter(name -> name.startsWith(query.get("prefix")))
                .toList();
        int count = Math.min(rest.size(), Integer.parseInt(query.get("max-keys")));
        boolean more = count < rest.size() && flaw != Flaw.ENDS_LISTINGS_EARLY;
        StringBuilder page = new StringBuilder("<ListBucketResult><IsTruncated>" + more + "</IsTruncated>");
        if (more) {
            page.append("<NextContinuationToken>" + rest.get(count) + "</NextContinuationToken>");
        }
        for (String name : rest.subList(0, count)) {
            int size = flaw == Flaw.LISTS_WRONG_SIZES ? 0 : files.get(name).length;
            page.append("<Contents><Key>" + name + "</Key><Size>" + size + "</Size></Contents>");
        }
        send(exchange, 200, page + "</ListBucketResult>");
    }

    @SuppressWarnings("deprecation") // S3 prescribes MD5.
    private void put(HttpExchange exchange, String key, byte[] body) throws IOException {
        String md5 =
                Base64.getEncoder().encodeToString(Hashing.md5().hashBytes(body).asBytes());
        if (flaw == Flaw.DENIES_WRITES) {
            refuse(exchange, 403, "AccessDenied");
        } else if (flaw == Flaw.REFUSES_LARGE_FILES && body.length > LARGE) {
            refuse(exchange, 413, "EntityTooLarge");
        } else if (flaw != Flaw.ACCEPTS_WRONG_CHECKSUMS
                && !md5.equals(exchange.getRequestHeaders().getFirst("Content-MD5"))) {
            refuse(exchange, 400, "BadDigest");
        } else {
            if (flaw != Flaw.KEEPS_OLD_CONTENT || !files.containsKey(key)) {
                files.put(
                        key, flaw == Flaw.CUTS_LARGE_FILES && body.length > LARGE ? Arrays.copyOf(body, LARGE) : body);
            }
            send(exchange, 200, "");
        }
    }

    private void get(HttpExchange exchange, String key) throws IOException {
        byte[] file = flaw == Flaw.HIDES_NEW_FILES ? null : files.get(key);
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (flaw == Flaw.DENIES_READS) {
            refuse(exchange, 403, "AccessDenied");
        } else if (file == null) {
            refuse(exchange, 404, "NoSuchKey");
        } else if (range == null || flaw == Flaw.IGNORES_RANGES) {
            send(exchange, 200, file);
        } else {
            int from = Integer.parseInt(range.replaceAll("bytes=|-.*", "")) + (flaw == Flaw.SHIFTS_RANGES ? 1 : 0);
            int to = Math.min(file.length, Integer.parseInt(range.replaceAll(".*-", "")) + 1);
            if (from >= to) {
                refuse(exchange, 416, "InvalidRange");
                return;
            }
            exchange.getResponseHeaders().set("Content-Range", "bytes " + from + "-" + (to - 1) + "/" + file.length);
            send(exchange, 206, Arrays.copyOfRange(file, from, to));
        }
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
    }

    private static void send(HttpExchange exchange, int status, String body) throws IOException {
        send(exchange, status, body.getBytes(UTF_8));
    }

    /** A new connection for each request spares the delay that this server's small writes cause on a kept one. */
    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.getResponseHeaders().set("Connection", "close");
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
