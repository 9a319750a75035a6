package io.tidemark.console.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.hash.Hashing;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;

/**
 * Serves the console's static files (HTML, scripts, styles) from the broker's class path. Each file is loaded once, and
 * kept with its gzipped form and its ETag. Thread-safe.
 */
final class Assets {
    private static final String OWN = "/io/tidemark/console/pages";
    private static final Pattern OWN_FILE = Pattern.compile("(/[a-z-]+){1,2}\\.(html|js|css|svg)");
    private static final Pattern IMPORT_MAP = Pattern.compile("<script type=\"importmap\">(.*)</script>");

    /** Matches at the start of a line only. That is never inside a string, as no string of the pages spans lines. */
    private static final Pattern INDENT_AND_COMMENT = Pattern.compile("(?m)^ *(//.*|/\\*(?s:.*?)\\*/)?");

    private static final String PREACT = "/io/tidemark/console/preact/";
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/";
    private static final Map<String, String> LIBRARIES = Map.of(
            "/lib/preact.js", PREACT + "preact.mjs",
            "/lib/hooks.js", PREACT + "hooks.mjs",
            "/lib/uplot.js", UPLOT + "dist/uPlot.iife.min.js",
            "/lib/uplot.css", UPLOT + "dist/uPlot.min.css");
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html",
            "js",
            "text/javascript",
            "mjs",
            "text/javascript",
            "css",
            "text/css",
            "svg",
            "image/svg+xml");

    private record Asset(String type, byte[] plain, byte[] packed, String tag) {}

    private final Map<String, Asset> loaded = new ConcurrentHashMap<>();
    private final String policy;

    Assets() {
        String imports = IMPORT_MAP
                .matcher(new String(find("/").plain(), UTF_8))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        String hash = Base64.getEncoder()
                .encodeToString(Hashing.sha256().hashString(imports, UTF_8).asBytes());
        policy = "default-src 'none'; script-src 'self' 'sha256-" + hash + "'; style-src 'self'; img-src 'self';"
                + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }

    /** The content security policy: only these files, and no frames. */
    String policy() {
        return policy;
    }

    Response answer(String path, HttpHeaders asked) {
        Asset asset = find(path);
        if (asset == null) {
            throw new Refusal(404, "there is no such file; the console begins at /");
        }
        Map<String, String> headers =
                new HashMap<>(Map.of("ETag", asset.tag(), "Cache-Control", "no-cache", "Vary", "Accept-Encoding"));
        if (asset.tag().equals(asked.get(HttpHeaderNames.IF_NONE_MATCH))) {
            return new Response(304, asset.type(), new byte[0], headers);
        }
        boolean packed = asked.containsValue(HttpHeaderNames.ACCEPT_ENCODING, "gzip", true);
        if (packed) {
            headers.put("Content-Encoding", "gzip");
        }
        return new Response(200, asset.type(), packed ? asset.packed() : asset.plain(), headers);
    }

    private Asset find(String path) {
        String file = path.equals("/") ? "/index.html" : path;
        return OWN_FILE.matcher(file).matches()
                ? loaded.computeIfAbsent(LIBRARIES.getOrDefault(file, OWN + file), Assets::load)
                : null;
    }

    /** Removes what only readers of the source need, an eighth of the gzipped size. Lines keep their numbers. */
    private static byte[] lean(byte[] source) {
        return INDENT_AND_COMMENT
                .matcher(new String(source, UTF_8))
                .replaceAll(found -> CharMatcher.is('\n').retainFrom(found.group()))
                .getBytes(UTF_8);
    }

    private static Asset load(String resource) {
        try (InputStream in = Assets.class.getResourceAsStream(resource)) {
            if (in == null) {
                return null;
            }
            byte[] plain = resource.startsWith(OWN) ? lean(in.readAllBytes()) : in.readAllBytes();
            ByteArrayOutputStream packed = new ByteArrayOutputStream();
            try (OutputStream out = new GZIPOutputStream(packed)) {
                out.write(plain);
            }
            String type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1)) + "; charset=utf-8";
            return new Asset(
                    type,
                    plain,
                    packed.toByteArray(),
                    "W/\"" + Hashing.murmur3_128().hashBytes(plain) + "\"");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
