package io.tidemark.broker.storage.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The common format of Kafka's checkpoint files: a line {@code 0}, a line with the number of entries, and a line for
 * each entry.
 */
public final class CheckpointText {
    private CheckpointText() {}

    /** Thrown if a file does not have this format (R9.21). */
    public static final class Malformed extends IOException {
        private static final long serialVersionUID = 1L;

        Malformed(String what) {
            super(what);
        }
    }

    /** The fields of each line. */
    public static List<String[]> parse(byte[] content, int fields) throws Malformed {
        if (content.length == 0) {
            throw new Malformed("it is empty");
        }
        List<String> lines = new String(content, StandardCharsets.UTF_8).lines().toList();
        List<String[]> parsed = new ArrayList<>();
        if (!lines.get(0).strip().equals("0")) {
            throw new Malformed("it does not begin with version 0");
        }
        if (lines.size() < 2 || !lines.get(1).strip().equals(Integer.toString(lines.size() - 2))) {
            throw new Malformed("its count does not match its " + Math.max(0, lines.size() - 2) + " entries");
        }
        if (content[content.length - 1] != '\n') {
            throw new Malformed("it ends inside a line");
        }
        for (String line : lines.subList(2, lines.size())) {
            String[] split = line.strip().split("\\s+");
            if (split.length != fields) {
                throw new Malformed("it has a line without " + fields + " fields");
            }
            parsed.add(split);
        }
        return parsed;
    }
}
