package io.tidemark.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Suppliers;
import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Iterables;
import com.google.common.net.UrlEscapers;
import com.google.protobuf.InvalidProtocolBufferException;
import io.tidemark.config.ConfigException;
import io.tidemark.config.SchemaRegistryConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Fetches schemas from a registry with Confluent's API, parses them, and caches them and its failures. A process has one
 * instance, which its {@link Decoder}s share. Thread-safe; a look-up blocks.
 */
public final class SchemaRegistry {
    static final String TOO_LARGE = "the schema is larger than 1 MB";
    static final String TOO_MANY_TYPES = "the schema has too many types, or their names are too long";

    /** The memory that the types of one schema may need beyond their text. The largest schema still fits the cache. */
    static final int MOST_TYPE_BYTES = 4_000_000;

    private static final int MOST_CHARS = 1 << 20;
    private static final int MOST_REFERENCES = 100;
    private static final int CACHE_BYTES = 16 << 20;
    private static final Duration FAILURE_KEPT = Duration.ofSeconds(30);

    /** Stands for every id among the failures, while the registry does not answer. */
    private static final String ALL = "";

    /** Turns the bytes behind a schema id into JSON. */
    interface Reader {
        String json(byte[] bytes) throws IOException;
    }

    /** @param bytes estimates the memory of the parsed schema and of its references */
    record Schema(String format, String text, int bytes, Reader reader) {}

    private final Supplier<RegistryClient> client;
    private final Duration patience;
    private final Cache<String, Undecodable> failures;
    private final Cache<String, Schema> schemas = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(CACHE_BYTES)
            .weigher((String id, Schema schema) -> schema.bytes())
            .build();

    SchemaRegistry(SchemaRegistryConfig config, Duration patience, Ticker ticker) {
        this.client = Suppliers.memoize(() -> new RegistryClient(config));
        this.patience = patience;
        this.failures = CacheBuilder.newBuilder()
                .ticker(ticker)
                .expireAfterWrite(FAILURE_KEPT)
                .maximumSize(1_000)
                .build();
    }

    /**
     * Returns nothing if no address is configured.
     *
     * @param patience the time to fetch one schema with its references
     */
    public static Optional<SchemaRegistry> of(SchemaRegistryConfig config, Duration patience) {
        return config.urls().isEmpty()
                ? Optional.empty()
                : Optional.of(new SchemaRegistry(config, patience, Ticker.systemTicker()));
    }

    /** Returns the schema with this number or GUID, or throws Undecodable. {@code beforeLookUp} may throw that too. */
    synchronized Schema get(String id, Runnable beforeLookUp) {
        Schema schema = schemas.getIfPresent(id);
        if (schema != null) {
            return schema;
        }
        Undecodable earlier = failures.asMap().getOrDefault(id, failures.getIfPresent(ALL));
        if (earlier != null) {
            throw earlier;
        }
        beforeLookUp.run();
        try {
            schema = new LookUp().schema(id);
        } catch (InvalidProtocolBufferException e) {
            throw remember(id, "the schema is neither text nor a descriptor");
        } catch (IOException e) {
            throw remember(ALL, "the registry does not answer (" + e.getMessage() + "); check its address");
        } catch (Undecodable | ConfigException e) {
            throw remember(id, e.getMessage());
        } catch (RuntimeException | StackOverflowError e) {
            throw remember(id, "the schema cannot be parsed: " + Objects.toString(e.getMessage(), e.toString()));
        }
        schemas.put(id, schema);
        return schema;
    }

    private Undecodable remember(String id, String reason) {
        Undecodable failure = new Undecodable(reason);
        failures.put(id, failure);
        return failure;
    }

    /** Collects the texts of one schema and of its references. */
    private final class LookUp {
        private final RegistryClient http = client.get();
        private final long deadlineNanos = System.nanoTime() + patience.toNanos();
        private final Set<String> references = new HashSet<>();
        private final List<String> texts = new ArrayList<>();
        private int chars;

        Schema schema(String id) throws IOException {
            String type = fetch((id.contains("-") ? "/schemas/guids/" : "/schemas/ids/") + id);
            String text = Iterables.getLast(texts);
            int bytes = 4_096 + 12 * chars;
            return switch (type) {
                case "AVRO" -> new Schema("Avro", text, bytes + AvroReader.typeBytes(texts), AvroReader.of(texts));
                case "PROTOBUF" -> {
                    ProtoTypes types = new ProtoTypes(texts);
                    yield new Schema("Protobuf", text, bytes + types.bytes(), ProtoReader.of(types));
                }
                case "JSON" -> new Schema("JSON", text, bytes, Decoder::checkedJson);
                default -> throw new Undecodable("the format " + type + " is unknown");
            };
        }

        /** Adds a text after those that it refers to, and returns its type. */
        private String fetch(String path) throws IOException {
            JsonNode answer = http.get(path, deadlineNanos);
            String text = answer.path("schema").asText();
            chars += text.length();
            Undecodable.unless(chars <= MOST_CHARS, TOO_LARGE);
            for (JsonNode reference : answer.path("references")) {
                String next = "/subjects/"
                        + UrlEscapers.urlPathSegmentEscaper()
                                .escape(reference.path("subject").asText()) + "/versions/"
                        + reference.path("version").asInt();
                if (references.add(next)) {
                    Undecodable.unless(references.size() <= MOST_REFERENCES, "the schema has more than 100 references");
                    // Old records still need a version that was deleted softly.
                    fetch(next + "?deleted=true");
                }
            }
            texts.add(text);
            return answer.path("schemaType").asText("AVRO");
        }
    }
}
