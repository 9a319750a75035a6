package io.tidemark.model.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.ConfigResource;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.ConfigEdit;
import io.tidemark.model.metadata.QuotaEntity;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A controller logs a command whose decision has failed, and errors quote records. Any setting may hold a password, so neither
 * prints the value of one (U4.9).
 */
@Tag("core")
class PrintedSecretsTest {
    private static final int SEEDS = 5_000;

    @Test
    void changeOfASettingPrintsItsKeyButNotItsValue() {
        String key = "ssl.keystore.password";
        assertThat(List.of(
                        new ConfigEdit(ConfigEdit.Kind.SET, key, "hunter2"),
                        new MetadataRecord.ConfigSet(ConfigResource.broker(1), key, "hunter2")))
                .allSatisfy(change ->
                        assertThat(change.toString()).contains(key, "[hidden]").doesNotContain("hunter2"));
    }

    /** Draws all kinds, so that a new one is covered too. */
    @ParameterizedTest
    @ValueSource(classes = {QuorumCommand.class, MetadataRecord.class})
    void noKindPrintsTheValueOfASetting(Class<?> kinds) throws ReflectiveOperationException {
        Set<String> printing = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            collectPrinting(new RandomValues(seed).of(kinds), printing);
        }
        assertThat(printing).isEmpty();
    }

    /** Settings are maps of texts to texts, and texts with the name {@code value}. */
    private static void collectPrinting(Object value, Set<String> printing) throws ReflectiveOperationException {
        if (value instanceof Collection<?> items) {
            for (Object item : items) {
                collectPrinting(item, printing);
            }
        } else if (value instanceof Map<?, ?> map) {
            collectPrinting(map.values(), printing);
        } else if (value instanceof Record && !(value instanceof QuotaEntity)) {
            for (RecordComponent component : value.getClass().getRecordComponents()) {
                Object part = component.getAccessor().invoke(value);
                if (printsSetting(value.toString(), component.getName(), part)) {
                    printing.add(value.getClass().getSimpleName() + "." + component.getName());
                }
                collectPrinting(part, printing);
            }
        }
    }

    private static boolean printsSetting(String printed, String name, Object part) {
        if (part instanceof Map<?, ?> map) {
            return map.entrySet().stream().anyMatch(one -> printsPair(printed, one.getKey(), one.getValue()));
        }
        return name.equals("value") && printsPair(printed, name, part);
    }

    private static boolean printsPair(String printed, Object key, Object value) {
        return key instanceof String name
                && value instanceof String text
                && !name.isEmpty()
                && !text.isEmpty()
                && printed.contains(name + "=" + text);
    }
}
