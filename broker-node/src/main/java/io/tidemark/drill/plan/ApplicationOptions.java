package io.tidemark.drill.plan;

import com.google.common.base.Preconditions;
import io.tidemark.common.watch.WatchedTopics;
import io.tidemark.common.yaml.YamlNode;
import io.tidemark.drill.plan.ClusterPlan.TopicPlan;
import io.tidemark.node.Durations;
import io.tidemark.tool.watch.RecordId;
import io.tidemark.tool.watch.judge.Finding;
import io.tidemark.tool.watch.judge.Scene;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** Reads the {@link ApplicationPlan} from the command line and from a drill's file. An option replaces its field of the file. */
public final class ApplicationOptions {
    private static final Pattern TOPIC = Pattern.compile("([A-Za-z0-9._-]{1,249})(?::([1-9][0-9]?|100))?");

    /** The name of the output of the user's check, which no program may have. */
    public static final String CHECK = "check";

    @Option(names = "--app")
    private List<String> programs = new ArrayList<>();

    @Option(names = "--watch")
    private String watch;

    @Option(names = "--topic")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--id")
    private String id;

    @Option(names = "--check")
    private String check;

    @Option(names = "--max-wait")
    private String maxWait;

    @Option(names = "--allow", split = ",")
    private List<String> allowed = new ArrayList<>();

    /** A mistake in an option. */
    public static final class Mistake extends RuntimeException {
        private static final long serialVersionUID = 1;

        Mistake(String message) {
            super(message);
        }
    }

    public boolean areGiven() {
        return !programs.isEmpty()
                || !topics.isEmpty()
                || !allowed.isEmpty()
                || Stream.of(watch, id, check, maxWait).anyMatch(Objects::nonNull);
    }

    /**
     * Throws Mistake or FileMistake.
     *
     * @param node the field {@code application}; null if the file has none
     * @param running true if the drill uses a running cluster
     */
    Optional<ApplicationPlan> read(YamlNode node, ClusterPlan cluster, boolean running) {
        if (node == null && !areGiven()) {
            return Optional.empty();
        }
        Map<String, YamlNode> fields = node == null
                ? Map.of()
                : node.fields(Set.of("programs", "watch", "topics", "id", "check", "max-wait", "allow"));
        Map<String, String> commands = programs(fields.get("programs"));
        String own = cluster.prefix() + ".*|drill\\.ballast";
        Optional<WatchedTopics> watched =
                value("--watch", watch, fields.get("watch"), text -> new WatchedTopics(text, own));
        if (running && watched.isEmpty()) {
            throw new Mistake(
                    "on a running cluster, name the application's topics with --watch, such as --watch 'pay.*'");
        } else if (!running && node == null && commands.isEmpty()) {
            throw new Mistake(
                    "a new cluster has no clients; name a program with --app, or a running cluster with --cluster-id");
        }
        return Optional.of(new ApplicationPlan(
                commands,
                watched.orElseGet(() -> new WatchedTopics(".*", own)),
                topics(fields.get("topics"), cluster.layout()),
                value("--id", id, fields.get("id"), RecordId::parse).orElse(RecordId.NONE),
                value("--check", check, fields.get("check"), ApplicationOptions::command),
                value(
                                "--max-wait",
                                maxWait,
                                fields.get("max-wait"),
                                text -> Durations.parse(text).toMillis())
                        .orElse(Scene.USUAL_MAX_WAIT_MS),
                allowed(fields.get("allow"))));
    }

    /** Parses the option if it is given, and else the field. The parser throws IllegalArgumentException. */
    private static <T> Optional<T> value(String option, String given, YamlNode field, Function<String, T> parser) {
        try {
            return Optional.ofNullable(given == null && field != null ? field.exact() : given)
                    .map(parser);
        } catch (IllegalArgumentException e) {
            throw given == null ? field.wrong(e.getMessage()) : new Mistake(option + ": " + e.getMessage());
        }
    }

    private static String command(String text) {
        Preconditions.checkArgument(!text.isBlank(), "the command is empty");
        return text;
    }

    private Map<String, String> programs(YamlNode field) {
        Map<String, String> commands = new LinkedHashMap<>();
        for (String given : programs) {
            String name = programs.size() == 1 ? "app" : "app-" + (commands.size() + 1);
            commands.put(
                    name,
                    value("--app", given, null, ApplicationOptions::command).orElseThrow());
        }
        if (programs.isEmpty() && field != null) {
            field.fields().forEach((name, command) -> {
                if (!name.matches("[a-z0-9][a-z0-9-]{0,60}") || name.equals(CHECK)) {
                    throw command.wrong(
                            "a program's name may have only small letters, digits and hyphens, and cannot be check");
                }
                commands.put(
                        name,
                        value(null, null, command, ApplicationOptions::command).orElseThrow());
            });
        }
        return commands;
    }

    private List<TopicPlan> topics(YamlNode field, Layout layout) {
        if (topics.isEmpty() && field != null) {
            return field.items().stream()
                    .map(item -> DrillReader.topic(item, layout, "", true))
                    .toList();
        }
        return topics.stream()
                .map(given -> {
                    Matcher topic = TOPIC.matcher(given);
                    if (!topic.matches()) {
                        throw new Mistake("--topic needs NAME or NAME:PARTITIONS, with up to 100 partitions, not '"
                                + given + "'");
                    }
                    int partitions = topic.group(2) == null ? 1 : Integer.parseInt(topic.group(2));
                    return new TopicPlan(
                            topic.group(1),
                            layout.assignment(
                                    0, partitions, Math.min(3, layout.brokers().size())),
                            Map.of());
                })
                .toList();
    }

    private Set<Finding.Kind> allowed(YamlNode field) {
        Stream<Optional<Finding.Kind>> kinds = allowed.isEmpty() && field != null
                ? field.items().stream().map(item -> value(null, null, item, Finding.Kind::allowable))
                : allowed.stream().map(given -> value("--allow", given.strip(), null, Finding.Kind::allowable));
        return kinds.flatMap(Optional::stream).collect(Collectors.toSet());
    }
}
