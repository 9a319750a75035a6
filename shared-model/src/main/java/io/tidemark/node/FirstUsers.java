package io.tidemark.node;

import io.tidemark.model.metadata.MetadataRecord.UserScramCredentialSet;
import io.tidemark.model.metadata.ScramKeys;
import io.tidemark.model.metadata.ScramUser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The SCRAM credentials that a controller was formatted with, kept in its directory until the cluster's first entry is
 * committed (U2.7). Each line has the mechanism and the iterations, then name, salt, stored key and server key in
 * base64. The file holds no password and no salted password.
 */
public final class FirstUsers {
    static final String FILE = "quorum.first-users";

    private FirstUsers() {}

    /** Returns the content of the file. */
    static String text(List<UserScramCredentialSet> users) {
        return users.stream().map(set -> line(set.user(), set.keys())).collect(Collectors.joining());
    }

    private static String line(ScramUser user, ScramKeys keys) {
        return Stream.of(user.name().getBytes(StandardCharsets.UTF_8), keys.salt(), keys.storedKey(), keys.serverKey())
                .map(Base64.getEncoder()::encodeToString)
                .collect(Collectors.joining(" ", user.mechanism() + " " + keys.iterations() + " ", "\n"));
    }

    /** Returns no users if there is no file. Throws DirectoryException if the file is damaged. */
    public static List<UserScramCredentialSet> read(Path directory) {
        Path file = directory.resolve(FILE);
        if (DirectoryIdentity.isMissing(file)) {
            return List.of();
        }
        try {
            String text = Files.readString(file);
            if (!text.endsWith("\n")) {
                throw new IOException("its last line is incomplete");
            }
            return text.lines().map(FirstUsers::credential).toList();
        } catch (IOException | IllegalArgumentException e) {
            throw new DirectoryException(file + " is damaged; empty the directory and format it again", e);
        }
    }

    private static UserScramCredentialSet credential(String line) {
        String[] words = line.split(" ", -1);
        if (words.length != 6) {
            throw new IllegalArgumentException("a line has " + words.length + " words");
        }
        Base64.Decoder base64 = Base64.getDecoder();
        return new UserScramCredentialSet(
                new ScramUser(new String(base64.decode(words[2]), StandardCharsets.UTF_8), Byte.parseByte(words[0])),
                new ScramKeys(
                        base64.decode(words[3]),
                        base64.decode(words[4]),
                        base64.decode(words[5]),
                        Integer.parseInt(words[1])));
    }

    /** Deletes the file, if there is one. */
    public static void forget(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(FILE));
    }
}
