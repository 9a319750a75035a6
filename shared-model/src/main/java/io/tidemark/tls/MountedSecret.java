package io.tidemark.tls;

import io.tidemark.config.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets {@code ssl.keystore.location} name a folder with the PEM files {@code tls.key} and {@code tls.crt}, which is how
 * Kubernetes mounts a secret. A copy of both in one file, as Kafka needs it, would miss their renewal.
 */
final class MountedSecret {
    private MountedSecret() {}

    /** Returns the files of a store: none for an empty location, and for a folder the key and then the chain. */
    static List<Path> files(String location) {
        if (location.isEmpty()) {
            return List.of();
        }
        Path store = Path.of(location);
        return Files.isDirectory(store) ? List.of(store.resolve("tls.key"), store.resolve("tls.crt")) : List.of(store);
    }

    /** Returns the file with the private key. The location must not be empty. */
    static Path keyFile(String location) {
        return files(location).get(0);
    }

    /** Returns the settings with the content of such a folder in place of its path. */
    static Map<String, String> inline(Map<String, String> keys) throws IOException {
        List<Path> files = files(keys.getOrDefault(KeyMaterial.KEY_STORE, ""));
        if (files.size() < 2) {
            return keys;
        }
        String key = SavedText.ascii(files.get(0));
        if (key.contains("RSA PRIVATE KEY") || key.contains("EC PRIVATE KEY")) {
            throw new IllegalArgumentException(
                    files.get(0) + " is not in PKCS#8; convert it with 'openssl pkey', or set"
                            + " privateKey.encoding to PKCS8 in cert-manager's Certificate");
        }
        Map<String, String> inlined = new HashMap<>(keys);
        inlined.remove(KeyMaterial.KEY_STORE);
        inlined.put(PemKey.KEY, key);
        inlined.put(PemKey.CHAIN, SavedText.ascii(files.get(1)));
        return inlined;
    }
}
