package io.tidemark.broker;

import static java.util.stream.Collectors.toCollection;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.commons.support.AnnotationSupport.findRepeatableAnnotations;
import static org.junit.platform.commons.support.AnnotationSupport.isAnnotated;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.jqwik.api.Property;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.annotation.Testable;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Checks that every test class is in one ring, which its tag names (CONTRIBUTING.md). Classes of the ring "core" start
 * no process, use no socket and do not wait.
 */
@Tag("core")
@Tag("repository")
class RingsTest {
    private static final Set<String> RINGS = Set.of("core", "cluster", "machine", "long");

    private static final Pattern NOT_IN_THE_CORE = Pattern.compile("java\\.lang\\.ProcessBuilder"
            + "|java\\.net\\.(Server|Datagram)?Socket|java\\.net\\.(HttpURLConnection|http\\..*)"
            + "|java\\.nio\\.channels\\.(Server)?SocketChannel"
            + "|com\\.sun\\.net\\.httpserver\\..*|io\\.netty\\.bootstrap\\..*"
            + "|org\\.awaitility\\..*"
            + "|io\\.tidemark\\..*\\.(QuorumHarness|BrokerCluster|DrillCluster|TestSoftware)");

    /** Caches the matches of {@link #NOT_IN_THE_CORE} by class name, because most tests use the same classes. */
    private static final Map<String, Boolean> FORBIDDEN = new HashMap<>();

    /** The rings of each class that has tests, without the examples below. */
    private static final Map<CompiledClass, Set<Set<String>>> OF_CLASSES = new IdentityHashMap<>();

    @BeforeAll
    static void findRings() throws ClassNotFoundException {
        for (CompiledClass compiled : CompiledClass.ALL.values()) {
            if (compiled.isTest() && !isExample(compiled)) {
                Class<?> type = Class.forName(compiled.name(), false, RingsTest.class.getClassLoader());
                if (!Modifier.isAbstract(type.getModifiers()) && mayHaveTests(type)) {
                    OF_CLASSES.put(compiled, rings(type));
                }
            }
        }
        OF_CLASSES.values().removeIf(Set::isEmpty);
    }

    private static boolean isExample(CompiledClass type) {
        return type.name().startsWith(RingsTest.class.getName() + "$");
    }

    /** Spares most classes the search for annotated methods, which loads every class that their signatures name. */
    private static boolean mayHaveTests(Class<?> type) {
        CompiledClass compiled = type == null ? null : CompiledClass.of(type);
        return compiled != null
                && (compiled.uses().stream().anyMatch(used -> used.contains("junit.") || used.contains("jqwik."))
                        || mayHaveTests(type.getSuperclass())
                        || Stream.of(type.getInterfaces()).anyMatch(RingsTest::mayHaveTests));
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
    private static String wayOutOfTheCore(CompiledClass test) {
        Map<String, String> ways = new HashMap<>(Map.of(test.name(), test.name()));
        Deque<CompiledClass> next = new ArrayDeque<>(List.of(test));
        while (!next.isEmpty()) {
            CompiledClass type = next.remove();
            String way = ways.get(type.name());
            if (type.calls().contains("java.lang.Thread.sleep")) {
                return way + " > Thread.sleep";
            }
            for (String name : type.uses()) {
                if (FORBIDDEN.computeIfAbsent(
                        name, any -> NOT_IN_THE_CORE.matcher(name).matches())) {
                    return way + " > " + name;
                }
                CompiledClass used = CompiledClass.ALL.get(name);
                if (type.isTest() && used != null && !isExample(used) && !ways.containsKey(name)) {
                    ways.put(name, way + " > " + name);
                    next.add(used);
                }
            }
        }
        return null;
    }

    @Test
    void everyTestClassIsInOneRing() {
        assertThat(RINGS).allSatisfy(ring -> assertThat(OF_CLASSES.values()).contains(Set.of(Set.of(ring))));
        OF_CLASSES.forEach((type, rings) -> assertThat(rings)
                .as("@Tag of %s: one of %s", type.name(), RINGS)
                .singleElement()
                .satisfies(one -> assertThat(one).hasSize(1)));
    }

    @Test
    void coreStartsNoProcessUsesNoSocketAndDoesNotWait() {
        List<CompiledClass> core = OF_CLASSES.keySet().stream()
                .filter(type -> OF_CLASSES.get(type).contains(Set.of("core")))
                .toList();
        assertThat(core.size()).isGreaterThan(50);
        assertThat(core.stream().map(RingsTest::wayOutOfTheCore).filter(Objects::nonNull))
                .isEmpty();
    }

    @Test
    void rulesFindViolations() {
        assertThat(rings(InNoRing.class)).containsExactly(Set.of());
        assertThat(rings(InTwoRings.class)).containsExactly(Set.of("core", "cluster"));
        assertThat(rings(OfTwoEngines.class)).containsExactlyInAnyOrder(Set.of("core"), Set.of());
        assertThat(List.of(Sleeps.class, Starts.class, Serves.class))
                .extracting(slow -> wayOutOfTheCore(CompiledClass.of(slow)))
                .doesNotContainNull();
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
}
