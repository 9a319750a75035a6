package io.tidemark.store;

import io.tidemark.store.Store.Versioning;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;

/** Judges whether the lifecycle rules of a bucket with versioning free the room of deleted files. */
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
