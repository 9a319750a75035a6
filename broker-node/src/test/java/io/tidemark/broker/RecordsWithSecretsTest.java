package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Java's {@code toString} of a record prints every component. So a record that holds a password, a token, a node's file or the
 * variables of a process needs its own, or one careless log line would show them.
 */
@Tag("core")
@Tag("repository")
class RecordsWithSecretsTest {
    private static final Pattern SECRET_TEXT =
            Pattern.compile("(?i).*(password|secret|token|userInfo|verifier|storedKey|serverKey)");
    private static final Pattern SECRET_MAP = Pattern.compile("environment|variables|properties|given");

    /** These tokens only tell the runs of a mirror's driver apart. */
    private static final Set<String> HARMLESS = Set.of("SourceSnapshot.token", "Wanted.token");

    @Test
    void recordWithASecretHasItsOwnToString() throws ReflectiveOperationException {
        List<String> printed = new ArrayList<>();
        for (CompiledClass compiled : CompiledClass.ALL.values()) {
            if (!compiled.isTest() && compiled.uses().contains(Record.class.getName())) {
                printed.addAll(printedSecrets(
                        Class.forName(compiled.name(), false, getClass().getClassLoader())));
            }
        }
        assertThat(printed).containsExactlyInAnyOrderElementsOf(HARMLESS);
    }

    private static List<String> printedSecrets(Class<?> type) throws NoSuchMethodException {
        List<String> names = new ArrayList<>();
        // The method that the compiler adds is final.
        if (type.isRecord() && Modifier.isFinal(type.getMethod("toString").getModifiers())) {
            for (RecordComponent component : type.getRecordComponents()) {
                String name = component.getName();
                if ((component.getType() == String.class
                                && SECRET_TEXT.matcher(name).matches())
                        || (component.getType() == Map.class
                                && SECRET_MAP.matcher(name).matches())) {
                    names.add(type.getSimpleName() + "." + name);
                }
            }
        }
        return names;
    }
}
