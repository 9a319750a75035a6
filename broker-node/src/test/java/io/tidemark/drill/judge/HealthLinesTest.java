package io.tidemark.drill.judge;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class HealthLinesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void problemsAndWarningsCountAlike() throws IOException {
        assertThat(HealthLines.of(JSON.readTree("{\"problems\": [\"a\"], \"warnings\": [\"b\"]}")))
                .containsExactly("a", "b");
        assertThat(HealthLines.of(JSON.readTree("{\"problems\": [], \"warnings\": []}")))
                .isEmpty();
    }

    @Test
    void missingReportIsNotSilence() throws IOException {
        assertThat(HealthLines.of(JSON.readTree("{}"))).containsExactly("health gave no report");
    }
}
