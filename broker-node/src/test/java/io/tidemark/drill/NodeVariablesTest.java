package io.tidemark.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.ScriptsTest.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The options that variables give a node's JVM. A stand-in for Java prints them. */
@Tag("cluster")
class NodeVariablesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # variables | options | no options | warning
            A=b | -Xmx512m -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED | -XX:+UseG1GC |
            KAFKA_HEAP_OPTS=-Xms1G -Xmx1G | -Xms1G -Xmx1G -XX:+UseSerialGC | -Xmx512m |
            KAFKA_HEAP_OPTS=-Xms6g -Xmx6g | -Xmx6g -XX:+UseG1GC -XX:MetaspaceSize=256m | -XX:+UseSerialGC -Xmn32m |
            KAFKA_HEAP_OPTS=-XX:MaxRAMPercentage=50 | -XX:+UseG1GC | -Xmx512m |
            TIDEMARK_JVM_OPTS=-Xmx6144m | -XX:+UseG1GC | -Xmn32m |
            KAFKA_HEAP_OPTS=-Xms6g;TIDEMARK_HEAP_OPTS=-Xmx1g | -Xmx1g | -Xms6g | KAFKA_HEAP_OPTS: -Xms6g has no effect
            KAFKA_JVM_PERFORMANCE_OPTS=-XX:+UseG1GC | -XX:+UseG1GC | -XX:+UseSerialGC |
            KAFKA_OPTS=-XX:+UseG1GC -Da=*;TIDEMARK_JVM_OPTS=-XX:+UseZGC | -XX:+UseZGC -Da=* | -XX:+UseG1GC | UseG1GC has no effect
            KAFKA_OPTS=-XX:+UseConcMarkSweepGC -XX:PermSize=1m -XX:MaxInlineLevel=15 | -XX:MaxInlineLevel=15 | -XX:PermSize=1m | UseConcMarkSweepGC has no
            JMX_PORT=9999 | -Dcom.sun.management.jmxremote.rmi.port=9999 -Dcom.sun.management.jmxremote.host=127.0.0.1 -Djava.rmi.server.hostname=127.0.0.1 | -Xmx256m |
            JMX_PORT=1;KAFKA_JMX_HOSTNAME=kafka-1 | -Dcom.sun.management.jmxremote.host=127.0.0.1 | -Xmx256m | listens only on 127.0.0.1
            JMX_PORT=1;KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.host=0.0.0.0 | -Dcom.sun.management.jmxremote.port=1 | -Dcom.sun.management.jmxremote.host=127.0.0.1 | everyone who reaches port 1
            JMX_PORT=1;KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.authenticate=false | -Dcom.sun.management.jmxremote.port=1 | -Dcom.sun.management.jmxremote.host=127.0.0.1 |
            JMX_PORT=1;KAFKA_JMX_OPTS=-Dcom.sun.management.jmxremote.password.file=f | -Xmx512m | -Dcom.sun.management.jmxremote.authenticate=false -Dcom.sun.management.jmxremote.host=127.0.0.1 |
            KAFKA_LOG4J_OPTS=-Dlog4j.configuration=file:/none | -Xmx512m | -Dlog4j.configuration=file:/none | cannot read the log configuration /none
            """)
    void variableHasItsEffectOrAWarning(
            String variables, String present, String absent, String warning, @TempDir Path folder) throws Exception {
        Path java = Files.writeString(
                Files.createDirectory(folder.resolve("bin")).resolve("java"),
                "#!/bin/sh\ncase \"$*\" in *-version) exec '" + System.getProperty("java.home")
                        + "/bin/java' \"$@\" ;; esac\nprintf '%s\\n' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"25\"");
        Map<String, String> environment = new HashMap<>(
                Map.of("JAVA_HOME", folder.toString(), "LOG_DIR", folder.toString(), "TIDEMARK_CLASSPATH", "none"));
        Stream.of(variables.split(";"))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> environment.put(pair[0], pair[1]));
        Result result =
                ScriptsTest.run(List.of("../scripts/tidemark", "start", "../config/broker.properties"), environment);
        assertThat(result.out().lines())
                .as(result.err())
                .contains(present.split(" "))
                .doesNotContain(absent.split(" "));
        if (warning == null) {
            assertThat(result.err()).isEmpty();
        } else {
            assertThat(result.err()).contains(warning);
        }
    }
}
