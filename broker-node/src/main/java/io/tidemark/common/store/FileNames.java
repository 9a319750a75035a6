package io.tidemark.common.store;

import io.tidemark.common.store.StoreException.Kind;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Checks the names of files. A name may come from a damaged or forged backup, and must never lead out of its store. */
final class FileNames {
    /** S3 allows keys of 1,024 bytes, which include the store's prefix. */
    private static final int LONGEST = 700;

    private static final Pattern PART = Pattern.compile("(?!\\.\\.?$)[\\w.-]{1,255}");

    private FileNames() {}

    static boolean isLegal(String name) {
        return name.length() <= LONGEST && Arrays.stream(name.split("/", -1)).allMatch(PART.asMatchPredicate());
    }

    static String file(String name) throws StoreException {
        if (!isLegal(name)) {
            throw illegal(name, "file");
        }
        return name;
    }

    static String folder(String name) throws StoreException {
        if (!name.isEmpty() && !(name.endsWith("/") && isLegal(name.substring(0, name.length() - 1)))) {
            throw illegal(name, "folder");
        }
        return name;
    }

    /** Makes foreign text short, and harmless on a terminal. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), 300)).replaceAll("\\P{Print}", "?");
    }

    private static StoreException illegal(String name, String what) {
        return new StoreException(
                Kind.INVALID,
                "'" + printable(name) + "' is not a legal name of a " + what
                        + " in a store. The file that names it is damaged, or Tidemark did not write it.");
    }
}
