package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.PackageMatcher;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A rule that forbids some classes to use some others.
 *
 * @param bound tests the name of a class that must keep the rule
 * @param breaches returns the names of the forbidden classes and methods that a class uses
 */
record UseRule(Predicate<String> bound, Function<CompiledClass, Stream<String>> breaches) {
    static UseRule noUse(Predicate<String> bound, Predicate<String> forbidden) {
        return new UseRule(bound, type -> type.uses().stream().filter(forbidden));
    }

    static UseRule noCall(Predicate<String> bound, Predicate<String> forbidden) {
        return new UseRule(bound, type -> type.calls().stream().filter(forbidden));
    }

    /**
     * Tests whether a class is in one of these packages. As in ArchUnit, * is one name, and .. is any number of them.
     */
    static Predicate<String> in(String... packages) {
        List<PackageMatcher> matchers =
                Stream.of(packages).map(PackageMatcher::of).toList();
        Function<String, Boolean> matches = name -> matchers.stream().anyMatch(matcher -> matcher.matches(name));
        Map<String, Boolean> known = new HashMap<>();
        return className -> known.computeIfAbsent(CompiledClass.packageOf(className), matches);
    }

    UseRule and(UseRule other) {
        return new UseRule(bound.or(other.bound), type -> Stream.concat(breachesOf(type), other.breachesOf(type)));
    }

    private Stream<String> breachesOf(CompiledClass type) {
        return bound.test(type.name()) ? breaches.apply(type) : Stream.empty();
    }

    List<String> violations(List<CompiledClass> classes) {
        return classes.stream()
                .flatMap(type -> breachesOf(type).map(used -> type.name() + " uses " + used))
                .toList();
    }

    /** Also fails if the rule binds none of these classes, as after the renaming of a package. */
    void check(List<CompiledClass> classes) {
        assertThat(classes.stream().map(CompiledClass::name).anyMatch(bound))
                .as("whether the rule binds any class")
                .isTrue();
        assertThat(violations(classes)).isEmpty();
    }
}
