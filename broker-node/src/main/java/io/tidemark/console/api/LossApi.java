package io.tidemark.console.api;

import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.PossibleLoss;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/** Serves {@code /api/v1/losses}: lists the notices of records that may be missing, and dismisses them. */
record LossApi(OwnResources own) {
    /** As in {@link PossibleLoss}. */
    record Row(String topic, int partition, String firstOffset, String lastOffset, long timeMs, long index) {}

    /**
     * @param index that of the newest notice, also if the filter or the page leaves it out; 0 without one
     * @param hidden see {@link #hiddenFrom}
     */
    record Losses(int total, int offset, List<Row> rows, long index, boolean mayDismiss, int hidden) {}

    /** @param topic null for all topics; {@code partition} likewise */
    record Dismissal(Long index, String topic, Integer partition) {}

    static List<PossibleLoss> visibleTo(User user) {
        return PossibleLoss.visibleIn(user.image(), mayDismiss(user), user::topic);
    }

    /** Returns the number of notices that an operator may not read; 0 for other users. */
    static int hiddenFrom(User user) {
        return user.seesCluster()
                ? PossibleLoss.visibleIn(user.image(), true, _ -> true).size()
                        - visibleTo(user).size()
                : 0;
    }

    private static boolean mayDismiss(User user) {
        return user.has(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
    }

    Losses list(User user, Request request) {
        List<PossibleLoss> all = visibleTo(user);
        Rows<Row> page = Rows.matching(request, all.stream(), PossibleLoss::name)
                .map(loss -> new Row(
                        loss.topic(),
                        loss.partition(),
                        Long.toString(loss.firstOffset()),
                        Objects.toString(loss.lastOffset(), null),
                        loss.timeMs(),
                        loss.index()));
        long newest = all.stream().mapToLong(PossibleLoss::index).max().orElse(0);
        return new Losses(page.total(), page.offset(), page.rows(), newest, mayDismiss(user), hiddenFrom(user));
    }

    Done dismiss(User user, Request request) {
        Dismissal wanted = request.json(Dismissal.class);
        if (wanted.index() == null) {
            throw Refusal.badInput("the field index must name the newest notice that is to be dismissed");
        } else if (wanted.topic() == null
                ? wanted.partition() != null
                : wanted.topic().contains(" ")) {
            throw Refusal.badInput("the field topic must name a topic, unless all notices are to be dismissed");
        }
        String value = OwnResource.dismissal(wanted.index(), wanted.topic(), wanted.partition());
        own.order(user, OwnResource.LOSS, OwnResource.DISMISS, TopicChanges.fitting(value), "dismiss the notices");
        return new Done("dismissed the notices");
    }
}
