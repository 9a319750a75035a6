package io.tidemark.quorum.inspect;

import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.quorum.files.MetadataSource;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that select entries, shared by the commands that show entries. */
final class FilterOptions {
    /** The kinds of commands, then those of records. */
    private static final List<String> KINDS = Stream.of(QuorumCommand.class, MetadataRecord.class)
            .flatMap(FilterOptions::kinds)
            .map(Class::getSimpleName)
            .toList();

    @Option(names = "--topic", paramLabel = "T", description = "only this topic (name or id), or partition: orders-3")
    private String topic;

    @Option(
            names = "--partition",
            paramLabel = "P",
            defaultValue = "-1",
            description = "only this partition of the topic")
    private int partition;

    @Option(
            names = "--broker",
            paramLabel = "N",
            defaultValue = "-1",
            description = "only requests of this broker, and what names it")
    private int broker;

    @Option(
            names = "--kind",
            paramLabel = "K",
            description = "only entries or records of this kind; an unknown kind prints the list of all")
    private String kind;

    /** Throws ParameterException if the options do not fit together. */
    void check(LogOptions options) {
        if (partition >= 0 && topic == null) {
            throw options.usage("--partition needs --topic");
        }
        if (kind != null && KINDS.stream().noneMatch(kind::equalsIgnoreCase)) {
            throw options.usage("--kind: unknown kind " + kind + "; the kinds are " + String.join(", ", KINDS));
        }
    }

    /** Throws IOException if there was never such a topic. */
    EntryFilter filter(MetadataSource source) throws IOException {
        Named named = Named.in(source, topic, partition, true);
        return new EntryFilter(named.topic(), named.partition(), broker, kind);
    }

    /** Like {@link #filter}, but the topic need not exist yet; {@code remark} receives a note about that. */
    EntryFilter filterAhead(MetadataSource source, Consumer<String> remark) throws IOException {
        try {
            return filter(source);
        } catch (Named.UnknownTopicException e) {
            remark.accept("note: " + e.getMessage() + " (its entries are shown once it exists)");
            return new EntryFilter(topic, partition, broker, kind);
        }
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(FilterOptions::kinds)
                : Stream.of(type);
    }
}
