package io.tidemark.common.store;

import io.tidemark.common.store.Store.RiskyRules;
import io.tidemark.common.store.Store.Versioning;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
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

    static RiskyRules risky(List<LifecycleRule> rules, String prefix) {
        return new RiskyRules(
                idsOf(rules, prefix, S3Versioning::takesCurrentFiles),
                idsOf(rules, prefix, rule -> movesTo(rule, TransitionStorageClass.INTELLIGENT_TIERING)));
    }

    /** Returns the ids of the wanted rules that apply to files below the prefix. Tidemark's files have no tags. */
    @SuppressWarnings("deprecation") // Older rules have their prefix outside the filter.
    private static List<String> idsOf(List<LifecycleRule> rules, String prefix, Predicate<LifecycleRule> wanted) {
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
                    && wanted.test(rule)) {
                ids.add(FileNames.printable(Objects.toString(rule.id(), "one without an id")));
            }
        }
        return ids;
    }

    private static boolean takesCurrentFiles(LifecycleRule rule) {
        LifecycleExpiration expiry = rule.expiration();
        return (expiry != null && (expiry.date() != null || Objects.requireNonNullElse(expiry.days(), 0) > 0))
                || movesTo(rule, TransitionStorageClass.GLACIER)
                || movesTo(rule, TransitionStorageClass.DEEP_ARCHIVE);
    }

    private static boolean movesTo(LifecycleRule rule, TransitionStorageClass storageClass) {
        return rule.transitions().stream().anyMatch(move -> move.storageClass() == storageClass);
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
