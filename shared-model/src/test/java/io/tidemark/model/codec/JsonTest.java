package io.tidemark.model.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigDecimal;
import java.time.DayOfWeek;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class JsonTest {
    private record Row(String topic, Long end, boolean hidden, List<Row> copies) implements Json.Output {}

    private record Unmarked(int id) {}

    @Test
    void outputRecordHasItsComponentsInOrderAndKeepsNulls() {
        assertThat(Json.of(new Row("t", null, true, List.of(new Row("u", 7L, false, List.of())))))
                .isEqualTo("{\"topic\":\"t\",\"end\":null,\"hidden\":true,\"copies\":["
                        + "{\"topic\":\"u\",\"end\":7,\"hidden\":false,\"copies\":[]}]}");
    }

    @Test
    void everyTypeOfJsonIsFormatted() {
        assertThat(Json.of(Map.of(7, Arrays.asList("a\"", 1L, new BigDecimal("0.5"), true, null))))
                .isEqualTo("{\"7\":[\"a\\\"\",1,0.5,true,null]}");
    }

    @Test
    void controlCharactersAreNumbered() {
        assertThat(Json.of("ä\n\033\\")).isEqualTo("\"ä\\u000a\\u001b\\\\\"");
    }

    @Test
    void onlyAWholeObjectHasNumbers() {
        assertThat(Json.numbersIn("{\"a\": 0, \"b\": {\"c\": 1}, \"d\": 7}".getBytes(UTF_8)))
                .isEqualTo(Map.of("a", 0L, "d", 7L));
        for (String other : List.of("", "[1]", "{\"a\":1", "\0\0\0\0\0", "{\"a\":99999999999999999999}")) {
            assertThat(Json.numbersIn(other.getBytes(UTF_8))).as(other).isEmpty();
        }
    }

    @Test
    void otherTypesAreRefusedAtAnyDepth() {
        for (Object other : List.of(Set.of("a"), DayOfWeek.MONDAY, Optional.empty(), 'c', new Unmarked(1))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Json.of(Map.of("rows", List.of(other))))
                    .withMessageContaining(other.getClass().getName());
        }
    }
}
