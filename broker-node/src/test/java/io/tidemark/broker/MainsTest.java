package io.tidemark.broker;

import static java.util.Comparator.comparingInt;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.tidemark.broker.app.BrokerMain;
import io.tidemark.broker.sim.SimMain;
import io.tidemark.node.FormatMain;
import io.tidemark.node.ProcessStart;
import io.tidemark.quorum.status.StatusMain;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that every process of Tidemark, including tools and drills, first of all refuses foreign Java objects, and
 * ends if its main thread fails (R10.5, R10.6).
 */
@Tag("cluster")
class MainsTest {
    /** Classes of all modules, with tests, but without the generated messages, which are most of them. */
    private static JavaClasses imported = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/codec/proto/"))
            .importPackages("io.tidemark");

    private static List<JavaMethod> mains() {
        return imported.stream()
                .map(type -> type.tryGetMethod("main", String[].class))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns the first call or construction in the source. */
    private static AccessTarget first(JavaMethod main) {
        return main.getAccessesFromSelf().stream()
                .min(comparingInt(JavaAccess::getLineNumber))
                .orElseThrow()
                .getTarget();
    }

    @Test
    void everyMainBeginsWithProcessStart() {
        assertThat(mains().stream().map(JavaMethod::getOwner).map(JavaClass::getName))
                .contains(
                        BrokerMain.class.getName(),
                        StatusMain.class.getName(),
                        FormatMain.class.getName(),
                        SimMain.class.getName());
        assertThat(mains())
                .allSatisfy(main ->
                        assertThat(first(main).getFullName()).isEqualTo(ProcessStart.class.getName() + ".begin()"));
    }

    /** The classes take hundreds of megabytes, which the next tests in this JVM need. */
    @AfterAll
    static void releaseClasses() {
        imported = null;
    }
}
