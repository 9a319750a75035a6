package io.tidemark.tool.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.model.Quantities;
import io.tidemark.node.Rates;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;

/** Text helpers of the commands: escapes bytes for a terminal, formats counts, and splits {@code KEY=VALUE}. */
public final class Text {
    private static final HexFormat HEX = HexFormat.of();

    private Text() {}

    /** Returns null unless the bytes are UTF-8. */
    public static String decoded(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf('\uFFFD') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
    }

    /** True if these bytes may be printed as they are, which spares most records a decoding and an encoding. */
    public static boolean isPrintableAscii(byte[] bytes) {
        if (bytes == null) {
            return false;
        }
        for (byte one : bytes) {
            if (one < ' ' || one > '~') {
                return false;
            }
        }
        return true;
    }

    /** Escapes control characters, and all bytes beyond ASCII unless the whole is UTF-8. */
    public static String printable(byte[] bytes) {
        if (bytes == null) {
            return "null";
        }
        String text = decoded(bytes);
        return text != null ? printable(text) : escaped(new String(bytes, StandardCharsets.ISO_8859_1), true);
    }

    /** Escapes control characters, so that the text stays on its line and cannot steer the terminal. */
    public static String printable(String text) {
        return escaped(text, false);
    }

    private static String escaped(String text, boolean binary) {
        StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!Character.isISOControl(c) && (!binary || c <= '~')) {
                line.append(c);
            } else {
                int named = "\n\r\t".indexOf(c);
                line.append('\\')
                        .append(named >= 0 ? "nrt".substring(named, named + 1) : "x" + HEX.toHexDigits((byte) c));
            }
        }
        return line.toString();
    }

    public static String count(long number, String noun) {
        return Quantities.countWithCommas(number, noun);
    }

    /** Splits {@code KEY=VALUE} at its first equals sign. */
    public static Map.Entry<String, String> pair(String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw Failure.ofUsage("expected KEY=VALUE, not '" + text + "'");
        }
        return Map.entry(text.substring(0, equals), text.substring(equals + 1));
    }

    /** Returns the bytes in the value of {@code --rate}. */
    public static long rate(String text) {
        try {
            return Rates.parse(text);
        } catch (IllegalArgumentException e) {
            throw Failure.ofUsage("--rate: " + e.getMessage());
        }
    }
}
