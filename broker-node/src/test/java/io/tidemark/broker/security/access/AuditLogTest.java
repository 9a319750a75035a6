package io.tidemark.broker.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.xml.XmlConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** U3.2: the shipped logging configuration gives the authorizer a file of its own. */
@Tag("core")
class AuditLogTest {
    @TempDir
    Path logs;

    @Test
    void clientCannotForgeOrInflateLinesWithTheNameOfAResource() throws IOException {
        Path shipped = Files.writeString(
                logs.resolve("log4j2.xml"),
                Files.readString(Path.of("../config/log4j2.xml"))
                        .replace("${sys:tidemark.log.dir:-logs}", logs.toString()));
        Path audit = logs.resolve("authorizer.log");
        try (LoggerContext context = new LoggerContext("audit")) {
            context.start(new XmlConfiguration(context, ConfigurationSource.fromUri(shipped.toUri())));
            assertThat(audit).as("a node without refusals").doesNotExist();
            context.getLogger("kafka.authorizer.logger").debug("Allowed");
            context.getLogger("kafka.authorizer.logger").info("Denied a\nforged line {}", "x".repeat(30_000));
        }
        assertThat(Files.readAllLines(audit))
                .singleElement()
                .asString()
                .contains("Denied a\\nforged line")
                .hasSizeLessThan(2_100);
        assertThat(logs.resolve("node.log")).isEmptyFile();
    }
}
