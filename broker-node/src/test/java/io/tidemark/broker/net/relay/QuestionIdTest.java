package io.tidemark.broker.net.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class QuestionIdTest {
    @Test
    void noNumberIsAnApiKeyOrBelongsToTwoQuestions() {
        assertThat(Stream.of(QuestionId.values()).map(QuestionId::number))
                .doesNotHaveDuplicates()
                .allMatch(number -> number < 0);
    }
}
