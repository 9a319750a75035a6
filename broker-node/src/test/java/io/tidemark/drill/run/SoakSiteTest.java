package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.drill.DrillException;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class SoakSiteTest {
    private static final String REFUSAL = "the disk is formatted";

    @Test
    void aRefusalCountsAsSuccessOnlyAfterAnAttemptThatMayHaveWorked() {
        Iterator<String> answers =
                List.of(REFUSAL, REFUSAL, "no answer", "no answer", REFUSAL).iterator();
        Runnable command = SoakSite.repeatable(
                () -> {
                    throw new DrillException(answers.next());
                },
                "is formatted");

        assertThatThrownBy(command::run).hasMessage(REFUSAL);
        assertThatThrownBy(command::run).hasMessage(REFUSAL);
        assertThatThrownBy(command::run).hasMessage("no answer");
        assertThatThrownBy(command::run).hasMessage("no answer");
        assertThatCode(command::run).doesNotThrowAnyException();
    }
}
