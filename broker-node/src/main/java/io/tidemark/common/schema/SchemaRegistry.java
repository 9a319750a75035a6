package io.tidemark.common.schema;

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
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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

    /** A subject outside the default context begins with its context, as in {@code :.eu:orders-value}. */
    private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");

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
            .weigher((String address, Schema schema) -> schema.bytes())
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

    /**
     * Returns the schema with this number or GUID, or throws Undecodable. {@code beforeLookUp} may throw that too.
     *
     * @param subject lets the registry choose the context, since one number can mean another schema in each
     */
    synchronized Schema get(String id, String subject, Runnable beforeLookUp) {
        String address = id.contains("-")
                ? "/schemas/guids/" + id
                : "/schemas/ids/" + id + "?subject="
                        + UrlEscapers.urlFormParameterEscaper().escape(subject);
        Schema schema = schemas.getIfPresent(address);
        if (schema != null) {
            return schema;
        }
        Undecodable earlier = failures.asMap().getOrDefault(address, failures.getIfPresent(ALL));
        if (earlier != null) {
            throw earlier;
        }
        beforeLookUp.run();
        try {
            schema = new LookUp().schema(address);
        } catch (InvalidProtocolBufferException e) {
            throw remember(address, "the schema is neither text nor a descriptor");
        } catch (IOException e) {
            throw remember(ALL, "the registry does not answer (" + e.getMessage() + "); check its address");
        } catch (Undecodable | ConfigException e) {
            throw remember(address, e.getMessage());
        } catch (RuntimeException | StackOverflowError e) {
            throw remember(address, "the schema cannot be parsed: " + Objects.toString(e.getMessage(), e.toString()));
        }
        schemas.put(address, schema);
        return schema;
    }

    private Undecodable remember(String address, String reason) {
        Undecodable failure = new Undecodable(reason);
        failures.put(address, failure);
        return failure;
    }

    /** Collects the texts of one schema and of its references. */
    private final class LookUp {
        private final RegistryClient http = client.get();
        private final long deadlineNanos = System.nanoTime() + patience.toNanos();
        private final Set<String> names = new HashSet<>();
        private final Set<String> references = new HashSet<>();
        private final List<String> texts = new ArrayList<>();
        private int chars;

        Schema schema(String address) throws IOException {
            Optional<JsonNode> found = http.get(address, deadlineNanos);
            if (found.isEmpty() && address.contains("?")) {
                // Some registries search only the subject, and a serializer may name its subjects in another way.
                found = http.get(address.substring(0, address.indexOf('?')), deadlineNanos);
            }
            String type = add(found, "");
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

        /**
         * Adds a text after those that it refers to, and returns its type. As in Confluent's clients, the first
         * reference with a name counts, and a reference without a context lies in that of its schema.
         *
         * @param asked the subject of the request, for an answer that names none
         */
        private String add(Optional<JsonNode> found, String asked) throws IOException {
            JsonNode answer = found.orElseThrow(() -> new Undecodable("the registry does not have it"));
            String text = answer.path("schema").asText();
            chars += text.length();
            Undecodable.unless(chars <= MOST_CHARS, TOO_LARGE);
            String context = contextOf(answer.path("subject").asText(asked));
            for (JsonNode reference : answer.path("references")) {
                String given = reference.path("subject").asText();
                String subject = contextOf(given).isEmpty() ? context + given : given;
                String next = "/subjects/" + UrlEscapers.urlPathSegmentEscaper().escape(subject) + "/versions/"
                        + reference.path("version").asInt();
                if (names.add(reference.path("name").asText(next)) && references.add(next)) {
                    Undecodable.unless(references.size() <= MOST_REFERENCES, "the schema has more than 100 references");
                    // Old records still need a version that was deleted softly.
                    add(http.get(next + "?deleted=true", deadlineNanos), subject);
                }
            }
            texts.add(text);
            return answer.path("schemaType").asText("AVRO");
        }
    }

    /** Returns the prefix that names the context of a subject; empty if it has none. */
    private static String contextOf(String subject) {
        Matcher context = CONTEXT.matcher(subject);
        return context.lookingAt() ? context.group() : "";
    }
}
