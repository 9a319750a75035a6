package io.tidemark.config;

/** Names the command {@code tidemark} in a message, in a form that can be pasted into a shell. */
public final class OwnCommand {
    public static final String VARIABLE = "TIDEMARK_PROGRAM";

    private OwnCommand() {}

    /** The scripts pass the path of the command, quoted, to everything that they start. */
    public static String of(String... arguments) {
        StringBuilder line = new StringBuilder(System.getenv().getOrDefault(VARIABLE, "tidemark"));
        for (String word : arguments) {
            line.append(' ').append(word.matches("[\\w./:=@,+-]+") ? word : "'" + word.replace("'", "'\\''") + "'");
        }
        return line.toString();
    }
}
