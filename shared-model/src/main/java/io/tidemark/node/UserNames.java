package io.tidemark.node;

import java.util.Optional;
import java.util.regex.Pattern;

/** Knows the names under which nobody could log in with a password, or get rights of their own. */
public final class UserNames {
    /** The first administrator of a cluster that {@code tidemark cluster secure} has set up, a super user. */
    public static final String ADMIN = "admin";

    private static final Pattern RESERVED = Pattern.compile("(controller|broker|operator)-.*|ANONYMOUS|nobody");

    private UserNames() {}

    /** True for a name that could be taken for that of a node, an operator or a client without a login. */
    public static boolean isReserved(String name) {
        return RESERVED.matcher(name).matches();
    }

    /** True if the name can be that of a folder with client files, and needs no quoting in them. */
    public static boolean fitsFiles(String name) {
        return name.matches("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");
    }

    /** Says why a new user cannot have this name; empty if it can. */
    public static Optional<String> flaw(String name) {
        if (isReserved(name)) {
            return Optional.of("the name " + name + " is reserved for nodes, operators or strangers");
        } else if (!name.matches("\\p{Graph}(\\p{Print}*\\p{Graph})?")) {
            return Optional.of(
                    "'" + name + "' could not log in: SCRAM takes only names in ASCII, without a blank at an end");
        } else if (name.matches("(?i:user):.*|[A-Z]\\w*:.*")) {
            return Optional.of("'" + name + "' is a principal; give only the name behind the colon");
        }
        return name.contains("*")
                ? Optional.of("a user's name cannot have a *, which stands for everybody")
                : Optional.empty();
    }

    /** Says what to do after the password of {@link #ADMIN} was replaced elsewhere than in the operator's folder. */
    public static String adminRemedy() {
        return "If your commands still log in with the old password of admin, run: tidemark cluster user add admin";
    }
}
