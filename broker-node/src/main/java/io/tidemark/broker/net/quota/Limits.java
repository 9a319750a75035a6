package io.tidemark.broker.net.quota;

import com.google.common.net.InetAddresses;
import io.tidemark.config.QuotaWindows;
import io.tidemark.model.metadata.QuotaEntity;
import java.net.InetAddress;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the quota that applies to a client (U5.2) or an address (U5.8), without allocating. Immutable. */
final class Limits {
    /** By kind, user and client id. The key null stands for an entity without that part. */
    private final Map<QuotaKind, Map<String, Map<String, Limit>>> ofClients = new EnumMap<>(QuotaKind.class);
    /** The key null stands for the default entity. */
    private final Map<InetAddress, Limit> ofAddresses = new HashMap<>();

    private final Set<String> names = new HashSet<>();

    Limits(Map<QuotaEntity, Map<String, Double>> quotas, QuotaWindows windows) {
        quotas.forEach((entity, values) -> {
            Map<String, String> parts = entity.parts();
            Holder holder = new Holder(
                    parts.get(QuotaEntity.USER), parts.get(QuotaEntity.CLIENT_ID), parts.get(QuotaEntity.IP));
            for (QuotaKind kind : QuotaKind.values()) {
                Double value = values.get(kind.key());
                if (value != null && (kind == QuotaKind.CONNECTION) == (holder.ip() != null)) {
                    add(Limit.of(kind, holder, value, windows));
                }
            }
        });
    }

    private void add(Limit limit) {
        names.add(limit.name());
        Holder entity = limit.entity();
        if (entity.ip() == null) {
            ofClients
                    .computeIfAbsent(limit.kind(), kind -> new HashMap<>())
                    .computeIfAbsent(entity.user(), user -> new HashMap<>())
                    .put(entity.client(), limit);
        } else if (entity.hasDefault()) {
            ofAddresses.put(null, limit);
        } else if (QuotaEntity.isAddress(entity.ip())) {
            ofAddresses.put(InetAddresses.forString(entity.ip()), limit);
        }
    }

    /** Returns the quota of the most exact entity that has one of that kind; null if there is none. */
    Limit find(QuotaKind kind, String user, String client) {
        Map<String, Map<String, Limit>> byUser = ofClients.get(kind);
        if (byUser == null) {
            return null;
        }
        Limit limit = find(byUser.get(user), client);
        if (limit == null) {
            limit = find(byUser.get(QuotaEntity.DEFAULT), client);
        }
        return limit != null ? limit : find(byUser.get(null), client);
    }

    private static Limit find(Map<String, Limit> byClient, String client) {
        if (byClient == null) {
            return null;
        }
        Limit limit = byClient.get(client);
        if (limit == null) {
            limit = byClient.get(QuotaEntity.DEFAULT);
        }
        return limit != null ? limit : byClient.get(null);
    }

    /** Returns the quota for new connections from the address; null if there is none. */
    Limit find(InetAddress address) {
        Limit limit = ofAddresses.get(address);
        return limit != null ? limit : ofAddresses.get(null);
    }

    /** True if that quota is still set, with the same value. */
    boolean includes(Limit limit) {
        return names.contains(limit.name());
    }
}
