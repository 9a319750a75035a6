package io.tidemark.model.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;

/** Two properties draw the same input only if both have the seed of the build. */
@Tag("core")
class SeededPropertiesTest {
    private static final int TRIES = 20;
    private static final List<Long> DRAWN = new ArrayList<>();

    @Property(tries = TRIES)
    void onePropertyDraws(@ForAll long number) {
        DRAWN.add(number);
    }

    @Property(tries = TRIES)
    void anotherPropertyDraws(@ForAll long number) {
        DRAWN.add(number);
    }

    @AfterContainer
    static void bothHaveDrawnTheSame() {
        assertThat(DRAWN.subList(0, TRIES)).isEqualTo(DRAWN.subList(TRIES, 2 * TRIES));
    }
}
