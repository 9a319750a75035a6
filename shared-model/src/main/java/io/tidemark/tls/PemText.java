package io.tidemark.tls;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.bouncycastle.util.io.pem.PemWriter;

/** Reads and writes the blocks of PEM text. Bouncy Castle's jar is signed and slow to open, so nodes avoid this class. */
public final class PemText {
    private PemText() {}

    static String of(String label, byte[] content) {
        StringWriter text = new StringWriter();
        try (PemWriter writer = new PemWriter(text)) {
            writer.writeObject(new PemObject(label, content));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    /** Returns the content of each sound block whose label ends with {@code label}. */
    public static List<byte[]> blocks(String text, String label) {
        List<byte[]> found = new ArrayList<>();
        // A value in a properties file has spaces in place of line breaks.
        for (String part :
                text.replaceAll("-----(BEGIN|END) [A-Z ]+-----", "\n$0\n").split("(?=-----BEGIN )", -1)) {
            try (PemReader reader = new PemReader(new StringReader(part))) {
                PemObject block = reader.readPemObject();
                if (block != null && block.getType().endsWith(label)) {
                    found.add(block.getContent());
                }
            } catch (IOException | DecoderException damaged) {
                // The other blocks still count.
            }
        }
        return found;
    }
}
