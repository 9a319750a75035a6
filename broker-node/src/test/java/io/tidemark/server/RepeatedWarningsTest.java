package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.xml.XmlConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a busy machine Ratis warns of every late message. The shipped log configurations keep the other lines visible. */
@Tag("core")
class RepeatedWarningsTest {
    @TempDir
    Path logs;

    @ParameterizedTest
    @ValueSource(strings = {"log4j2.xml", "log4j2-console.xml"})
    void repeatedWarningsOfRatisAreThinnedOutAndNothingElseIs(String name) throws IOException {
        Path log = logs.resolve("node.log");
        Path shipped = Files.writeString(
                logs.resolve(name),
                Files.readString(Path.of("../config", name))
                        .replace("${sys:tidemark.log.dir:-logs}", logs.toString())
                        .replaceFirst(
                                "(?s)<Console name=\"out\">(.*?)</Console>",
                                "<File name=\"out\" fileName=\"" + log + "\">$1</File>"));
        try (LoggerContext context = new LoggerContext(name)) {
            context.start(new XmlConfiguration(context, ConfigurationSource.fromUri(shipped.toUri())));
            for (int i = 0; i < 200; i++) {
                context.getLogger("org.apache.ratis.grpc.server.GrpcLogAppender")
                        .warn("timeout");
                context.getLogger("org.apache.ratis.util.JvmPauseMonitor").warn("pause");
                context.getLogger("org.apache.ratis.grpc.GrpcUtil").error("error");
                context.getLogger("io.tidemark.broker").warn("own");
            }
        }

        List<String> lines = Files.readAllLines(log);
        assertThat(lines).filteredOn(line -> line.contains("WARN timeout")).hasSize(10);
        assertThat(lines).filteredOn(line -> line.contains("WARN pause")).hasSize(10);
        assertThat(lines).filteredOn(line -> line.contains("ERROR error")).hasSize(200);
        assertThat(lines).filteredOn(line -> line.contains("WARN own")).hasSize(200);
    }
}
