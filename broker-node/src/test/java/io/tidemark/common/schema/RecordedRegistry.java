package io.tidemark.common.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A schema registry on loopback, with the answers of Apicurio and the records of Confluent's serializers that
 * {@code scripts/dev/ecosystem.sh --only registry} has recorded. Tests can add schemas.
 */
public final class RecordedRegistry implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The paths of all requests so far, without their queries. */
    public final List<String> asked = new CopyOnWriteArrayList<>();

    /** True to find an id only in the subject that a request names, as some registries do. */
    volatile boolean limitsToSubject;

    private final JsonNode recorded =
            JSON.readTree(getClass().getResource("recorded.json").openStream());
    private final Map<String, JsonNode> answers = new ConcurrentHashMap<>();
    private final HttpServer server;
    private volatile String login;
    private volatile boolean silent;
    private volatile int failure;

    public RecordedRegistry() throws IOException {
        this(HttpServer.create());
    }

    RecordedRegistry(HttpServer server) throws IOException {
        this.server = server;
        recorded.get("answers").properties().forEach(answer -> answers.put(answer.getKey(), answer.getValue()));
        server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    /** The id 302 redirects to a recorded schema. */
    private void answer(HttpExchange call) throws IOException {
        String path = resolve(call.getRequestURI().toString());
        asked.add(call.getRequestURI().getRawPath());
        if (silent) {
            return;
        }
        boolean admitted =
                login == null || login.equals(call.getRequestHeaders().getFirst("Authorization"));
        byte[] body = JSON.writeValueAsBytes(answers.get(path));
        call.getResponseHeaders().add("Location", url() + pathOf("Avro"));
        call.getResponseHeaders().add("Connection", "close");
        int status = !admitted ? 401 : path.endsWith("/302") ? 302 : answers.containsKey(path) ? 200 : 404;
        call.sendResponseHeaders(failure == 0 ? status : failure, body.length);
        call.getResponseBody().write(body);
        call.close();
    }

    /**
     * Like Confluent's registry, prefers the context in which the subject has that id, and else ignores the subject.
     */
    private String resolve(String address) {
        return answers.containsKey(address) || limitsToSubject ? address : address.replaceFirst("\\?subject=.*", "");
    }

    public String url() {
        return (server instanceof HttpsServer ? "https" : "http") + "://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /** Returns the order in this format: Avro, Protobuf or JSON. */
    public byte[] record(String format) throws IOException {
        return recorded.get("records").get(format).binaryValue();
    }

    /** The order that was serialized. */
    public String json() {
        return recorded.get("json").asText();
    }

    private String pathOf(String format) throws IOException {
        return "/schemas/ids/" + ByteBuffer.wrap(record(format)).getInt(1);
    }

    /** Gives the schema of a format a GUID, and returns the beginning of the header that names it. */
    public byte[] guidOf(String format) throws IOException {
        answers.put("/schemas/guids/" + new UUID(-1, 7), answers.get(pathOf(format)));
        return ByteBuffer.allocate(17).put((byte) 1).putLong(-1).putLong(7).array();
    }

    /** Adds a schema, written with single quotes, under an id and as the subject "s/ID". */
    public void add(int id, String type, String text, int... references) {
        ObjectNode answer = JSON.createObjectNode().put("schemaType", type).put("schema", text.replace('\'', '"'));
        for (int other : references) {
            answer.withArrayProperty("references")
                    .addObject()
                    .put("name", "n" + other)
                    .put("subject", "s/" + other)
                    .put("version", 1);
        }
        answers.put("/schemas/ids/" + id, answer);
        answers.put("/subjects/s%2F" + id + "/versions/1?deleted=true", answer);
    }

    /** Sets the answer to one address. The quotes of the schema are single ones. */
    void put(String address, String subject, String avro, Reference... references) {
        ObjectNode answer = JSON.createObjectNode().put("subject", subject).put("schema", avro.replace('\'', '"'));
        answers.put(address, answer.set("references", JSON.valueToTree(references)));
    }

    record Reference(String name, String subject, int version) {}

    /** Answers every request with this status; 0 ends that. */
    void failWith(int status) {
        failure = status;
    }

    public void requireLogin(String userInfo) {
        login = "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
    }

    public void fallSilent() {
        silent = true;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
