package io.tidemark.node;

import java.util.regex.Pattern;

/** Puts the messages of Netty's sockets into words for a user. */
public final class SocketErrors {
    private static final Pattern SYSTEM_CALL = Pattern.compile("\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");

    private SocketErrors() {}

    /** Removes the name of the system call and the number of the error, and keeps the text of the error. */
    public static String plain(String message) {
        return SYSTEM_CALL.matcher(String.valueOf(message)).replaceAll("");
    }
}
