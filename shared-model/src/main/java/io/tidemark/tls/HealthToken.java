package io.tidemark.tls;

import io.tidemark.config.HealthConfig;
import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the bearer token of the health ports from its file, for nodes and tools alike (U4.7). */
public final class HealthToken {
    private static final Pattern FORM = Pattern.compile("\\p{Graph}+");

    private HealthToken() {}

    /** Throws IOException with the cure if the file is missing, holds no token, or others can read it (U4.10). */
    public static String read(Path file) throws IOException {
        try {
            Optional<String> open = SecretFile.problem(file);
            if (open.isPresent()) {
                throw new IOException(HealthConfig.TOKEN_FILE + ": " + open.get());
            }
            String token = SavedText.read(file).strip();
            if (!FORM.matcher(token).matches()) {
                throw new IOException(HealthConfig.TOKEN_FILE + ": " + file
                        + " must hold one line of ASCII characters without spaces, such as 32 random letters");
            }
            return token;
        } catch (NoSuchFileException e) {
            throw new IOException(HealthConfig.TOKEN_FILE + ": the file " + file + " does not exist", e);
        }
    }
}
