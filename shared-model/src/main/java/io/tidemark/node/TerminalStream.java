package io.tidemark.node;

import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * The output of a command on a terminal. It escapes control and direction characters in the way of JSON, so that a name or
 * a record can neither steer the terminal nor reorder its line. Line ends, tabs and the colours of the commands pass, and so
 * do bytes that are written as bytes. Nothing waits in a buffer, so a person sees the first rows of long work at once.
 */
public final class TerminalStream extends PrintStream {
    private static final Pattern HIDDEN = Pattern.compile(
            // A command's own sequences set a style or erase the line of its progress.
            "(?![\\n\\t]|\\e\\[(?:[0-2]|3[12])m|\\r?\\e\\[K)[\\p{Cc}\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]");

    private TerminalStream(OutputStream out) {
        super(out, true, StandardCharsets.UTF_8);
    }

    /** A file or a pipe receives the text as it is. */
    public static PrintStream of(OutputStream out, boolean terminal) {
        return terminal ? new TerminalStream(out) : new PrintStream(out, false, StandardCharsets.UTF_8);
    }

    /** Returns the standard output, for a command that has no word from its script on where that leads. */
    public static PrintStream standardOut() {
        return System.console() == null ? System.out : new TerminalStream(System.out);
    }

    @Override
    public void print(String text) {
        super.print(HIDDEN.matcher(String.valueOf(text))
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0))));
    }
}
