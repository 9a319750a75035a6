package io.tidemark.drill.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Wrong usage of a comparison gets one line, before any cluster starts. */
@Tag("cluster")
class AgainstMainTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --only nosuch              | nosuch is none of [everyday, everyday-zstd,
            --disk 5                   | 5 is none of real, memory, cloud and slow
            --disk memory --data /tmp  | leave out --data
            --seconds 4                | --seconds must be 8 at least
            --against-loops 0          | a broker needs one loop at least
            --against-java /no/java    | /no/java has no bin/java
            --against-set num.threads  | num.threads is not KEY=VALUE
            """)
    void wrongUsageIsExplainedInOneLine(String arguments, String message) {
        StringWriter errors = new StringWriter();

        int status =
                AgainstMain.commandLine().setErr(new PrintWriter(errors, true)).execute(arguments.split(" "));

        assertThat(status).isEqualTo(2);
        assertThat(errors.toString()).contains(message).hasLineCount(1);
    }
}
