package io.tidemark.config;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The protections that a node runs with. Its directories and its registration keep them, so that a later start can find
 * the ones that it lacks (U4.14).
 *
 * @param controllers true if the controllers' port has TLS
 * @param listeners the guards of each listener by its name; none for a controller
 */
public record Protections(boolean authorizer, boolean controllers, Map<String, Set<Guard>> listeners) {
    /** The protections of a listener. A required client certificate is a login too. */
    public enum Guard {
        TLS("tls", "TLS"),
        LOGIN("login", "a login");

        private final String word;
        private final String inMessages;

        Guard(String word, String inMessages) {
            this.word = word;
            this.inMessages = inMessages;
        }

        /** Returns the guards that the protocol alone gives. */
        public static Set<Guard> of(SecurityProtocol protocol) {
            return of(protocol.encrypted(), protocol.logsIn());
        }

        static Set<Guard> of(boolean tls, boolean login) {
            return Sets.immutableEnumSet(Sets.filter(EnumSet.allOf(Guard.class), guard -> guard == TLS ? tls : login));
        }
    }

    /**
     * A protection that a node lacks.
     *
     * @param name the entry of {@link ProtectionConfig#WAIVE} that allows this
     */
    public record Gap(String name, String text) {}

    public static final Protections NONE = new Protections(false, false, Map.of());
    public static final Protections ALL = new Protections(true, true, Map.of("*", Guard.of(true, true)));

    static final String AUTHORIZER = "authorizer";
    static final String CONTROLLERS = "controllers";
    private static final String LISTENER = "listener [^ ]+( tls)?( login)?";

    public Protections {
        listeners = ImmutableSortedMap.copyOf(listeners);
    }

    static Protections of(SecurityConfig security, List<Listener> listeners) {
        Map<String, Set<Guard>> guards = new TreeMap<>();
        listeners.forEach(
                one -> guards.put(one.name(), Guard.of(one.protocol().encrypted(), security.knowsUsers(one))));
        return new Protections(
                security.authorizer().isPresent(), security.quorumListener().isPresent(), guards);
    }

    /** Reads the {@link #entries}, in lines or between semicolons. An empty or damaged text stands for {@link #ALL}. */
    public static Protections parse(String text) {
        List<String> entries =
                Splitter.onPattern("[;\n]").trimResults().omitEmptyStrings().splitToList(text);
        Map<String, Set<Guard>> listeners = new TreeMap<>();
        for (String entry : entries) {
            if (entry.matches(LISTENER)) {
                List<String> words = Splitter.on(' ').splitToList(entry);
                listeners.put(words.get(1), Guard.of(words.contains(Guard.TLS.word), words.contains(Guard.LOGIN.word)));
            } else if (!entry.equals(AUTHORIZER) && !entry.equals(CONTROLLERS)) {
                return ALL;
            }
        }
        return entries.isEmpty()
                ? ALL
                : new Protections(entries.contains(AUTHORIZER), entries.contains(CONTROLLERS), listeners);
    }

    public List<String> entries() {
        List<String> entries = new ArrayList<>();
        if (authorizer) {
            entries.add(AUTHORIZER);
        }
        if (controllers) {
            entries.add(CONTROLLERS);
        }
        listeners.forEach((name, guards) -> entries.add("listener " + name
                + guards.stream().sorted().map(guard -> " " + guard.word).collect(Collectors.joining())));
        return entries;
    }

    /** True if the node has any protection. */
    public boolean any() {
        return authorizer || controllers || !ofSomeListener().isEmpty();
    }

    /** Returns the guards that at least one listener has. */
    public Set<Guard> ofSomeListener() {
        return listeners.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
    }

    /** Returns the ways in which a node with these protections is more open than one with the others. */
    public List<Gap> gapsTo(Protections before) {
        List<Gap> gaps = new ArrayList<>();
        if (before.authorizer && !authorizer) {
            gaps.add(new Gap(AUTHORIZER, "an authorizer (" + SecurityConfig.AUTHORIZER + ")"));
        }
        if (before.controllers && !controllers) {
            gaps.add(new Gap(CONTROLLERS, "TLS on the controllers' port"));
        }
        Set<Guard> lostByAll = Sets.difference(before.ofSomeListener(), ofSomeListener());
        listeners.forEach((name, guards) -> {
            String missing = Sets.difference(Sets.union(before.expectedOf(name, guards), lostByAll), guards).stream()
                    .sorted()
                    .map(guard -> guard.inMessages)
                    .collect(Collectors.joining(" and "));
            if (!missing.isEmpty()) {
                gaps.add(new Gap(name, missing + " on the listener " + name));
            }
        });
        return gaps;
    }

    /** A new listener may be as weak as an existing one, because security is added in such steps, but never plain. */
    private Set<Guard> expectedOf(String name, Set<Guard> guards) {
        boolean likeAnother = !guards.isEmpty() && listeners.values().stream().anyMatch(guards::containsAll);
        return listeners.getOrDefault(name, likeAnother ? guards : ofSomeListener());
    }
}
