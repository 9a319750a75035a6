package io.tidemark.broker.net.quota;

import com.google.common.hash.Hashing;
import io.tidemark.model.metadata.QuotaEntity;
import io.tidemark.model.metadata.Requester;
import io.tidemark.node.MetricName;
import java.util.Comparator;

/**
 * Names the clients that share an allowance (U5.2). A part is null if it does not distinguish them. In the entity of a
 * quota, a part may also be {@link QuotaEntity#DEFAULT}.
 */
record Holder(String user, String client, String ip) {
    /** Replaces the names of the holders for which the broker has no more room (U5.9). */
    static final String OTHERS = "(others)";

    /** A client id may have 32,767 bytes. Longer names than this are shortened, since they are kept for an hour. */
    private static final int LONGEST_NAME = 120;

    private static final Comparator<String> NAMES = Comparator.nullsFirst(Comparator.naturalOrder());
    static final Comparator<Holder> ORDER = Comparator.comparing(Holder::user, NAMES)
            .thenComparing(Holder::client, NAMES)
            .thenComparing(Holder::ip, NAMES);

    /** True if this is an entity that stands for many holders. */
    boolean hasDefault() {
        return isDefault(user) || isDefault(client) || isDefault(ip);
    }

    /** Returns this entity with the given names in place of its default parts. */
    Holder named(String userName, String clientId, String address) {
        return hasDefault() ? new Holder(part(user, userName), part(client, clientId), part(ip, address)) : this;
    }

    /** Returns the name of a metric with the parts of this holder as tags. */
    MetricName tagged(MetricName name) {
        if (ip != null) {
            return name.with("ip", ip);
        }
        MetricName ofUser = user == null ? name : name.with("user", user);
        return client == null ? ofUser : ofUser.with("client-id", client);
    }

    /** Returns a text of one line, such as "user alice with client billing" or "the default user". */
    String words() {
        if (ip != null) {
            return words("address", ip);
        } else if (user == null) {
            return words("client", client);
        }
        return words("user", user) + (client == null ? "" : " with " + words("client", client));
    }

    private static String words(String type, String name) {
        return isDefault(name)
                ? "the default " + type
                : type + " " + (name.isEmpty() ? "\"\"" : Requester.printable(shortened(name)));
    }

    private static boolean isDefault(String part) {
        return QuotaEntity.DEFAULT.equals(part);
    }

    private static String part(String ofEntity, String name) {
        return isDefault(ofEntity) ? shortened(name) : ofEntity;
    }

    private static String shortened(String name) {
        if (name.length() <= LONGEST_NAME) {
            return name;
        }
        return name.substring(0, LONGEST_NAME - 20) + "-"
                + Long.toHexString(Hashing.sha256().hashUnencodedChars(name).asLong());
    }
}
