package io.tidemark.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.drill.judge.Fault;
import io.tidemark.drill.plan.Action;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class FaultLogTest {
    @Test
    void onlyTheNamedKindIsProlonged() {
        FaultLog log = new FaultLog();
        log.begin(Action.KILL, Set.of(1), Set.of(), "", "kill 1");
        log.begin(Action.WIPE, Set.of(2), Set.of(), "", "wipe 2");
        log.over(Set.of(1, 2), Action.KILL, Action.WIPE);
        List<Fault> before = log.all();
        Awaitility.await()
                .until(() -> System.currentTimeMillis() > before.get(1).endMs());

        log.prolong(Action.WIPE);

        assertThat(log.all().get(0)).isEqualTo(before.get(0));
        assertThat(log.all().get(1).endMs()).isGreaterThan(before.get(1).endMs());
    }
}
