package io.tidemark.broker;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.jqwik.api.Property;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Checks that every test class is in one ring, which its tag names (CONTRIBUTING.md). Classes of the ring "core" start
 * no process, use no socket and do not wait.
 */
@Tag("cluster")
class RingsTest {
    private static final Set<String> RINGS = Set.of("core", "cluster", "machine", "long");

    /** A folder or a jar: "mvn verify" packs the tests of a module before it runs those of the next one. */
    private static final Pattern TESTS = Pattern.compile(".*(/test-classes/|-tests\\.jar!).*");

    private static final Pattern NOT_IN_THE_CORE = Pattern.compile("java\\.lang\\.ProcessBuilder"
            + "|java\\.net\\.(Server|Datagram)?Socket|java\\.net\\.(HttpURLConnection|http\\..*)"
            + "|java\\.nio\\.channels\\.(Server)?SocketChannel"
            + "|com\\.sun\\.net\\.httpserver\\..*|io\\.netty\\.bootstrap\\..*"
            + "|org\\.awaitility\\..*"
            + "|io\\.tidemark\\..*\\.(QuorumHarness|BrokerCluster|DrillCluster|TestSoftware)");

    /**
     * Classes of all modules, without the generated messages, which are most of them, and without the examples below.
     */
    private static JavaClasses imported = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/codec/proto/") && !location.contains("/RingsTest$"))
            .importPackages("io.tidemark");

    private static boolean isTest(JavaClass type) {
        return type.getSource()
                .filter(source -> TESTS.matcher(source.getUri().toString()).matches())
                .isPresent();
    }

    /**
     * Returns the rings of a class's tests as their engines see them; jqwik has a tag of its own. A correct class has
     * one set with one ring; a class without tests has none.
     */
    private static Set<Set<String>> rings(Class<?> type) {
        return ReflectionSupport.findMethods(
                        type, method -> isAnnotated(method, Testable.class), HierarchyTraversalMode.TOP_DOWN)
                .stream()
                .map(test -> rings(type, test))
                .collect(toSet());
    }

    private static Set<String> rings(Class<?> type, Method test) {
        Stream<String> tags = isAnnotated(test, Property.class)
                ? findRepeatableAnnotations(type, net.jqwik.api.Tag.class).stream()
                        .map(net.jqwik.api.Tag::value)
                : findRepeatableAnnotations(type, Tag.class).stream().map(Tag::value);
        return tags.filter(RINGS::contains).collect(toCollection(TreeSet::new));
    }

    /**
     * Returns the path from a test to something that is forbidden in the core, or null. The path may lead through other
     * test classes, and through a product class that one of them uses.
     */
    private static String wayOutOfTheCore(JavaClass test) {
        Map<JavaClass, String> ways = new HashMap<>(Map.of(test, test.getSimpleName()));
        Deque<JavaClass> next = new ArrayDeque<>(List.of(test));
        while (!next.isEmpty()) {
            JavaClass type = next.remove();
            if (sleeps(type)) {
                return ways.get(type) + " > Thread.sleep";
            }
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass();
                String way = ways.get(type) + " > " + used.getSimpleName();
                if (NOT_IN_THE_CORE.matcher(used.getName()).matches()) {
                    return way;
                }
                if (isTest(type)
                        && imported.contain(used.getName())
                        && ways.putIfAbsent(imported.get(used.getName()), way) == null) {
                    next.add(imported.get(used.getName()));
                }
            }
        }
        return null;
    }

    private static boolean sleeps(JavaClass type) {
        return type.getMethodCallsFromSelf().stream()
                .anyMatch(call -> call.getTargetOwner().isEquivalentTo(Thread.class)
                        && call.getName().equals("sleep"));
    }

    @Test
    void everyTestClassIsInOneRing() {
        Map<String, Set<Set<String>>> rings = new HashMap<>();
        for (JavaClass type : imported) {
            if (isTest(type) && !Modifier.isAbstract(type.reflect().getModifiers())) {
                rings.put(type.getName(), rings(type.reflect()));
            }
        }
        rings.values().removeIf(Set::isEmpty);
        assertThat(RINGS).allSatisfy(ring -> assertThat(rings).containsValue(Set.of(Set.of(ring))));
        assertThat(rings)
                .allSatisfy((name, ring) -> assertThat(ring)
                        .as("@Tag of %s: one of %s", name, RINGS)
                        .singleElement()
                        .satisfies(one -> assertThat(one).hasSize(1)));
    }

    @Test
    void coreStartsNoProcessUsesNoSocketAndDoesNotWait() {
        List<JavaClass> core = imported.stream()
                .filter(type -> isTest(type) && rings(type.reflect()).contains(Set.of("core")))
                .toList();
        assertThat(core).hasSizeGreaterThan(50);
        assertThat(core).extracting(RingsTest::wayOutOfTheCore).containsOnlyNulls();
    }

    @Test
    void rulesFindViolations() {
        assertThat(rings(InNoRing.class)).containsExactly(Set.of());
        assertThat(rings(InTwoRings.class)).containsExactly(Set.of("core", "cluster"));
        assertThat(rings(OfTwoEngines.class)).containsExactlyInAnyOrder(Set.of("core"), Set.of());
        JavaClasses slow = new ClassFileImporter().importClasses(Sleeps.class, Starts.class, Serves.class);
        assertThat(slow).hasSize(3).extracting(RingsTest::wayOutOfTheCore).doesNotContainNull();
    }

    private static class InNoRing {
        @Test
        void something() {}
    }

    @Tag("core")
    @Tag("cluster")
    private static final class InTwoRings extends InNoRing {}

    /** The jqwik engine does not read the tag of JUnit. */
    @Tag("core")
    private static final class OfTwoEngines extends InNoRing {
        @Property
        void somethingElse() {}
    }

    private static final class Sleeps {
        static void now() throws InterruptedException {
            Thread.sleep(1);
        }
    }

    private static final class Starts {
        static final ProcessBuilder PROCESS = new ProcessBuilder();
    }

    /** Starts a broker through another class. */
    private static final class Serves {
        static final Class<?> BROKER = io.tidemark.broker.api.TestBroker.class;
    }

    /** The classes take hundreds of megabytes, which the next tests in this JVM need. */
    @AfterAll
    static void releaseClasses() {
        imported = null;
    }
}
