package io.tidemark.quorum.inspect;

import io.tidemark.quorum.files.MetadataSource;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows the state at a point. */
@Command(
        name = "show",
        header = "the state of the cluster, a topic, a partition or a broker, now or earlier",
        description = "Shows the state of the cluster, or of a part of it, at a point of the log.",
        footer = {
            "",
            "Examples:",
            "  tidemark metadata show --at -5m",
            "  tidemark metadata show orders-3 --at 10:42",
            "  tidemark metadata show --broker 2 --at 2026-11-30T12:03:04.120"
        })
final class ShowCommand implements Callable<Integer> {
    @Mixin
    private LogOptions options;

    @Parameters(index = "0", arity = "0..1", paramLabel = "TOPIC", description = "a topic, or a partition: orders-3")
    private String first;

    @Parameters(index = "1", arity = "0..1", paramLabel = "PARTITION", description = "a partition of the topic")
    private Integer second;

    @Option(
            names = "--at",
            paramLabel = "POINT",
            description =
                    "a time or an index: the state after the last entry up to then; default: the last committed entry")
    private String at;

    @Option(names = "--topic", paramLabel = "T", description = "the same as TOPIC")
    private String topic;

    @Option(names = "--partition", paramLabel = "P", defaultValue = "-1", description = "the same as PARTITION")
    private int partition;

    @Option(
            names = "--broker",
            paramLabel = "N",
            defaultValue = "-1",
            description = "only this broker and its replicas")
    private int broker;

    @Override
    public Integer call() throws IOException {
        Output output = options.output();
        String wanted = first == null ? topic : first;
        int number = second == null ? partition : second;
        if (first != null && topic != null || number >= 0 && wanted == null || wanted != null && broker >= 0) {
            throw options.usage("expected a topic or a partition, or --broker N, or neither");
        }
        try (MetadataSource source = options.open(output)) {
            Locator.Located located = new Locator(source, output).at(options.start("--at", at, output.moments()));
            if (broker >= 0 && located.image().broker(broker) == null) {
                throw new IOException("broker " + broker + " is not registered there (index " + located.index() + ")");
            }
            Named named = Named.in(located.image(), wanted, number);
            StateSelection selection = new StateSelection(named.topic(), named.partition(), broker);
            if (output.json()) {
                output.quick(StateJson.of(located, selection));
            } else {
                StateText.lines(located, selection, output).forEach(output::quick);
            }
        }
        return output.status();
    }
}
