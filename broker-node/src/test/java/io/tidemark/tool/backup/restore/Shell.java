package io.tidemark.tool.backup.restore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.common.json.Mappers;
import io.tidemark.server.BrokerCluster;
import io.tidemark.tool.cli.CliMain;
import io.tidemark.tool.cli.common.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs commands of {@code tidemark} in this process, with the properties of one client. */
public record Shell(Map<String, Object> client) {
    public record Result(String out, String err) {
        public JsonNode json() throws IOException {
            return Mappers.lenient().readTree(out);
        }
    }

    public static Shell of(BrokerCluster cluster) {
        return new Shell(Map.of("bootstrap.servers", cluster.bootstrap()));
    }

    /** Asserts the exit status. */
    public Result run(int status, String command, String... input) {
        return run(status, command, List.of(), input);
    }

    /** Adds a path, which may have spaces. */
    public Result run(int status, String command, Path location) {
        return run(status, command, List.of(location.toString()));
    }

    private Result run(int status, String command, List<String> more, String... input) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.addAll(more);
        client.forEach((key, value) -> words.add("-X" + key + "=" + value));
        var in = new ByteArrayInputStream(String.join("\n", input).getBytes(UTF_8));
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        int actual = CliMain.run(
                new Terminal(
                        in,
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        Map.of(),
                        false,
                        false),
                words.toArray(String[]::new));
        Result result = new Result(out.toString(UTF_8), err.toString(UTF_8));
        assertThat(actual).as("%s: %s", command, result).isEqualTo(status);
        return result;
    }

    /** Returns every part of each committed record but its topic, as sorted lines of JSON. */
    public List<String> records(String topic) {
        return run(0, "consume --json --until end -Xfetch.max.wait.ms=10 " + topic)
                .out
                .lines()
                .map(line -> line.replaceFirst("\"topic\":\"[^\"]*\",", ""))
                .sorted()
                .toList();
    }

    public List<String> values(String topic) {
        return records(topic).stream()
                .map(line -> line.replaceFirst(".*?\"value\":\"?([^\",]*).*", "$1"))
                .toList();
    }
}
