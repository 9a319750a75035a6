package io.tidemark.common.check;

import io.tidemark.model.codec.Json;
import java.util.Locale;

/**
 * One result of a check. Its texts are whole sentences, except for the subject.
 *
 * @param level the name of a {@link Level} in lower case
 * @param check names the rule, such as {@code file-system}; programs may rely on these names
 * @param subject the node, disk, topic or store that was examined
 * @param consequence empty if all is well; {@code remedy} likewise
 */
public record Finding(String level, String check, String subject, String measured, String consequence, String remedy)
        implements Json.Output {
    /** The weight of a finding, in ascending order. */
    public enum Level {
        OK,
        /** The subject could not be examined. */
        UNKNOWN,
        WARNING,
        /** It can lose data or stop a node. */
        DANGER;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }

        public Finding of(String check, String subject, String measured, String consequence, String remedy) {
            return new Finding(word(), check, subject, measured, consequence, remedy);
        }
    }

    public static Finding ok(String check, String subject, String measured) {
        return Level.OK.of(check, subject, measured, "", "");
    }

    /** Ends a message of another part of Tidemark with a full stop, unless it ends like a sentence. */
    public static String sentence(String text) {
        return text.strip().replaceFirst("(?<![.?])$", ".");
    }

    public boolean is(Level other) {
        return level.equals(other.word());
    }

    /** Returns this finding as the result of a trial on that node. */
    public Finding on(String node) {
        return new Finding(level, check, node + ", " + subject, measured, consequence, remedy);
    }
}
