package io.tidemark.store;

import io.tidemark.store.Store.Versioning;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.TransitionStorageClass;

/** Judges the lifecycle rules of a bucket: whether they free the room of deleted files, and whether they take files that are in use. */
final class S3Versioning {
    private S3Versioning() {}

    /** @param prefix that of the store's keys */
    static Versioning under(List<LifecycleRule> rules, String prefix) {
        List<LifecycleRule> applying = rules.stream()
                .filter(rule -> rule.status() == ExpirationStatus.ENABLED && covers(rule, prefix))
                .toList();
        boolean versions = applying.stream()
                .map(LifecycleRule::noncurrentVersionExpiration)
                .filter(Objects::nonNull)
                // A deleted file has one version, which a rule that spares the newest ones would keep.
                .anyMatch(expiry -> Objects.requireNonNullElse(expiry.newerNoncurrentVersions(), 0) == 0);
        boolean markers = applying.stream()
                .map(LifecycleRule::expiration)
                .anyMatch(expiry -> expiry != null && Boolean.TRUE.equals(expiry.expiredObjectDeleteMarker()));
        return versions && markers ? Versioning.EXPIRING : Versioning.ENDLESS;
    }

    /** Returns the ids of the rules that delete or archive current files below the prefix. Tidemark's files have no tags. */
    @SuppressWarnings("deprecation") // Older rules have their prefix outside the filter.
    static List<String> expiring(List<LifecycleRule> rules, String prefix) {
        List<String> ids = new ArrayList<>();
        for (LifecycleRule rule : rules) {
            LifecycleRuleFilter filter = Objects.requireNonNullElse(
                    rule.filter(), LifecycleRuleFilter.builder().build());
            String selected = Objects.toString(
                    filter.and() == null ? filter.prefix() : filter.and().prefix(),
                    Objects.toString(rule.prefix(), ""));
            boolean byTag = filter.tag() != null
                    || (filter.and() != null && !filter.and().tags().isEmpty());
            if (rule.status() == ExpirationStatus.ENABLED
                    && !byTag
                    && (prefix.startsWith(selected) || selected.startsWith(prefix))
                    && takesCurrentFiles(rule)) {
                ids.add(FileNames.printable(Objects.toString(rule.id(), "one without an id")));
            }
        }
        return ids;
    }

    private static boolean takesCurrentFiles(LifecycleRule rule) {
        LifecycleExpiration expiry = rule.expiration();
        return (expiry != null && (expiry.date() != null || Objects.requireNonNullElse(expiry.days(), 0) > 0))
                || rule.transitions().stream()
                        .anyMatch(move -> move.storageClass() == TransitionStorageClass.GLACIER
                                || move.storageClass() == TransitionStorageClass.DEEP_ARCHIVE);
    }

    /** True if the rule selects by a prefix alone, and that prefix includes the whole store. */
    @SuppressWarnings("deprecation") // Older rules have their prefix outside the filter.
    private static boolean covers(LifecycleRule rule, String prefix) {
        LifecycleRuleFilter filter = rule.filter();
        if (filter == null) {
            return prefix.startsWith(Objects.toString(rule.prefix(), ""));
        }
        return filter.tag() == null
                && filter.and() == null
                && filter.objectSizeGreaterThan() == null
                && filter.objectSizeLessThan() == null
                && prefix.startsWith(Objects.toString(filter.prefix(), Objects.toString(rule.prefix(), "")));
    }
}
