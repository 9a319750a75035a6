package io.tidemark.quorum.ratis.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@link GuardedRpc} matches methods by name, so a new or renamed one of Ratis would pass without a guard. */
@Tag("core")
class GuardedRpcTest {
    private static final List<String> GUARDED =
            List.of("appendEntries", "appendEntriesAsync", "installSnapshot", "requestVote", "startLeaderElection");

    /** These change neither the term nor the log of a follower. */
    private static final String PASSED = """
            close getDataStreamServerRpc getDivision getFactory getGroupIds getGroupInfo getGroupInfoAsync getGroupList
            getGroupListAsync getGroups getId getLifeCycleState getPeer getProperties getRpcType getServerRpc
            groupManagement groupManagementAsync leaderElectionManagement leaderElectionManagementAsync readIndexAsync
            setConfiguration setConfigurationAsync snapshotManagement snapshotManagementAsync start submitClientRequest
            submitClientRequestAsync transferLeadership transferLeadershipAsync""";

    @Test
    void everyMethodOfRatisIsKnown() {
        assertThat(Arrays.stream(RaftServer.class.getMethods())
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .map(Method::getName))
                .as("read the new method in the source of Ratis, and guard it or list it here")
                .containsExactlyInAnyOrderElementsOf(Stream.concat(GUARDED.stream(), Stream.of(PASSED.split("\\s+")))
                        .toList());
    }
}
