package io.tidemark.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("core")
class TerminalStreamTest {
    private static String printed(String text, boolean terminal) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        TerminalStream.of(bytes, terminal).println(text);
        TerminalStream.of(bytes, terminal).printf("%s", text);
        return bytes.toString(UTF_8);
    }

    @ParameterizedTest
    @ValueSource(ints = {7, 0xd, 0x1b, 0x7f, 0x9b, 0x61c, 0x200f, 0x202e, 0x2066})
    void hiddenCharacterIsEscapedOnlyOnATerminal(int code) {
        String text = "ä" + (char) code + "[2J";
        assertThat(printed(text, true).split("\n")).containsOnly("ä\\u%04x[2J".formatted(code));
        assertThat(printed(text, false).split("\n")).containsOnly(text);
    }

    @Test
    void coloursAndProgressPass() {
        String own = "\r\033[K\033[31mred\033[0m\t😀";
        assertThat(printed(own, true)).isEqualTo(printed(own, false));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyATerminalGetsEachLineAtOnce(boolean terminal) {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();

        TerminalStream.of(new BufferedOutputStream(shown), terminal).println("first row");

        assertThat(shown.size() > 0).isEqualTo(terminal);
    }
}
