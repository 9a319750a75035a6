package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.node.ProcessStart;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every process of Tidemark, including tools and drills, first of all refuses foreign Java objects, and
 * ends if its main thread fails (R10.5, R10.6).
 */
@Tag("core")
@Tag("repository")
class MainsTest {
    /** {@code .ci/run} starts this class before the build, with nothing but the JDK. */
    private static final String BEFORE_THE_BUILD = "io.tidemark.ci.plan.PlanMain";

    @Test
    void everyMainBeginsWithProcessStart() {
        List<CompiledClass> mains = CompiledClass.ALL.values().stream()
                .filter(type -> type.firstOfMain() != null && !type.name().equals(BEFORE_THE_BUILD))
                .toList();
        assertThat(mains)
                .extracting(CompiledClass::name)
                .contains(
                        "io.tidemark.server.BrokerMain",
                        "io.tidemark.tool.cli.CliMain",
                        "io.tidemark.node.FormatMain",
                        "io.tidemark.broker.sim.SimMain");
        assertThat(mains)
                .filteredOn(main -> !main.firstOfMain().equals(ProcessStart.class.getName() + ".begin"))
                .extracting(CompiledClass::name)
                .as("the classes whose main method does not begin with ProcessStart.begin()")
                .isEmpty();
        assertThat(mains)
                .filteredOn(main -> !main.isTest())
                .as("new programs are subcommands of CliMain")
                .hasSizeLessThanOrEqualTo(12);
    }
}
