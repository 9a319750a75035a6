package io.tidemark.tool.apply;

import static io.tidemark.tool.apply.Yaml.acls;
import static io.tidemark.tool.apply.Yaml.settings;
import static io.tidemark.tool.apply.Yaml.topic;
import static io.tidemark.tool.apply.Yaml.user;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.common.defaults.TopicTerms;
import io.tidemark.common.yaml.FileMistake;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterDefaults;
import io.tidemark.model.metadata.OwnResource.Standing;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Plans against a {@link Model} in which others have acted too. */
@Tag("core")
class PlannerEdgesTest {
    private static final String NOTHING = settings("");

    private final Model cluster = new Model();

    /** The certificate would replace the password in admin.properties, and User:CN=admin is no super user. */
    @Test
    void certificateDoesNotReplaceTheLoginOfTheOperator() {
        cluster.passwords.add("admin");
        cluster.operator = new Standing("User:admin", true, false);

        Plan plan = cluster.plan(user("admin", "authentication: {type: tls}"), "a", false);

        assertThat(plan.refusals()).as("%s", plan.changes()).isNotEmpty();
    }

    @Test
    void returnToTheDefaultIsALossIfOneBrokerKeepsLess() {
        cluster.apply(topic("t", "config: {retention.ms: 2d}"), "a", false);
        ClusterState now = cluster.state();
        ClusterDefaults unequal = new ClusterDefaults(
                TopicTerms.STANDARD,
                Map.of(),
                Map.of(1, Map.of("retention.ms", "3600000"), 2, Map.of()),
                Map.of(1, Map.of(), 2, Map.of()));
        ClusterState state = new ClusterState(
                now.topics(), Map.of(), Map.of(), unequal, Set.of(), Map.of(), Set.of(), Set.of(), now.view());

        Plan plan =
                Planner.plan(Yaml.read(topic("t", "")).definitions(), state, new Planner.Options("a", false, false));

        assertThat(plan.losses()).as("%s", plan.changes()).isNotEmpty();
    }

    @Test
    void userThatAColleagueHasMadeAgainIsNotPruned() {
        cluster.apply(user("shop", "authentication: {type: scram-sha-512}"), "a", false);
        cluster.passwords.remove("shop");
        cluster.apply(NOTHING, "a", false);
        cluster.byHand(user("shop", "authentication: {type: scram-sha-512}, " + acls("allow Read topic other")));

        assertThat(cluster.plan(NOTHING, "a", true).changes()).isEmpty();
    }

    @Test
    void topicThatStreamsMadeAfterAnInterruptedClaimIsNotPruned() {
        cluster.plan(topic("t", "partitions: 6"), "a", false)
                .all(Step.Mark.class)
                .forEach(cluster::run);
        cluster.byHand(topic("t", "partitions: 1"));
        cluster.apply(topic("t", "partitions: 6"), "a", false);

        assertThat(cluster.plan(NOTHING, "a", true).all(Step.DeleteTopic.class)).isEmpty();
    }

    @Test
    void exportOfAPrefixedAclOfTheClusterIsEqual() {
        cluster.acls.add(new Acl(
                Acl.CLUSTER,
                "kafka-cluster",
                Acl.PREFIXED,
                "User:a",
                "*",
                AclOperation.DESCRIBE.code(),
                AclPermissionType.ALLOW.code()));

        String exported = ExportText.yaml(ExportText.documents(cluster.state(), _ -> {}));

        assertThat(cluster.plan(exported, "a", false).changes()).isEmpty();
    }

    @Test
    @Timeout(value = 5, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void documentThatMergesItselfIsAMistakeOfTheFile() {
        assertThatThrownBy(() -> Yaml.read(topic("t", "config: &c {<<: *c, a: *c}")))
                .isInstanceOf(FileMistake.class);
    }
}
