package io.tidemark.node;

import io.tidemark.config.OwnCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.UUID;

/**
 * Creates and checks the ids of clusters and directories: 128 bits, written as 22 characters of unpadded URL-safe
 * base64 as in Kafka.
 */
public final class Uuids {
    private Uuids() {}

    /** Returns a new random id. It does not start with a dash, so that it can follow an option on a command line. */
    public static String random() {
        while (true) {
            UUID uuid = UUID.randomUUID();
            byte[] bytes = ByteBuffer.allocate(16)
                    .putLong(uuid.getMostSignificantBits())
                    .putLong(uuid.getLeastSignificantBits())
                    .array();
            String text = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
            if (!text.startsWith("-")) {
                return text;
            }
        }
    }

    /**
     * Returns the id of the quorum's group, which controllers and brokers derive from the cluster id. It is also the
     * name of the log's folder.
     */
    public static UUID quorumGroup(String clusterId) {
        return UUID.nameUUIDFromBytes(("tidemark:" + clusterId).getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns {@code text} if it can be the id of a cluster. As in Kafka that need not be a UUID. Throws
     * IllegalArgumentException for a text that scripts and files could not hold, or that is probably an option. The
     * message leaves out the value of an option, which may be a password.
     */
    public static String requireOfCluster(String text) {
        if (!text.matches("[\\w-]{22}|(?!-)[\\w.:@+/=-]{1,249}")) {
            throw new IllegalArgumentException("'" + text.replaceFirst("(?s)^(-.*?=).*", "$1...")
                    + "' is no id for a cluster: use letters, digits, '.', '_' and '-', or take one from: "
                    + OwnCommand.of("random-uuid"));
        }
        return text;
    }

    /** Returns {@code text} if it is a valid id. Throws IllegalArgumentException otherwise. */
    public static String require(String text) {
        String expected = "'" + text + "' is no id of 22 base64 characters";
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(text);
            // The last character may have bits that mean nothing, as in an id that many files for Kafka have.
            if (bytes.length == 16 && text.length() == 22) {
                return text;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }
}
