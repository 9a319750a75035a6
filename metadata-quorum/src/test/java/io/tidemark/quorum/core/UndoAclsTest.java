package io.tidemark.quorum.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.Deletion;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.QuorumCommand;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A deleted topic that comes back under another name is open to no further user (U3.9). */
@Tag("core")
class UndoAclsTest {
    private static final byte ALLOW = 3;

    private final TestCluster c = TestCluster.baseline(3, 2, false);

    private void add(byte permission, String user, byte patternType, String name) {
        Acl acl = new Acl(Acl.TOPIC, name, patternType, "User:" + user, "*", (byte) 3, permission);
        c.force(MetadataRecord.AclCreated.of(1, c.image.access().acls().size(), acl));
    }

    /** Returns the entries of the ACLs that name the restored topic. */
    private List<String> restoreAs(String name) {
        c.createTopic("salaries", List.of(List.of(1, 2)), Map.of(Deletion.RETENTION, "1000"));
        TopicId id = c.topicId("salaries");
        c.run(new QuorumCommand.DeleteTopics(List.of(new QuorumCommand.TopicRef("salaries", TopicId.ZERO)), ""));
        c.run(new QuorumCommand.RestoreTopic(c.image.undo().deletion(id).ref(), name, false, 1, ""));
        assertThat(c.topicId(name)).isEqualTo(id);
        return c.image.access().acls().values().stream()
                .filter(acl -> acl.name().equals(name))
                .map(Acl::entry)
                .toList();
    }

    @Test
    void newNameGetsTheDenialsThatItWouldEscape() {
        add(ALLOW, "*", Acl.LITERAL, "*");
        add(ALLOW, "writer", Acl.LITERAL, "salaries");
        add(Acl.DENY, "named", Acl.LITERAL, "salaries");
        add(Acl.DENY, "prefixed", Acl.PREFIXED, "sal");
        add(Acl.DENY, "covered", Acl.PREFIXED, "s");
        add(Acl.DENY, "other", Acl.LITERAL, "sal");
        assertThat(restoreAs("saved"))
                .containsExactlyInAnyOrder("DENY User:named READ from *", "DENY User:prefixed READ from *");
    }

    @Test
    void nameWithoutAclsGetsTheGrantsTooBecauseItMayBeOpenToEveryone() {
        add(ALLOW, "payroll", Acl.LITERAL, "salaries");
        assertThat(restoreAs("saved")).containsExactly("ALLOW User:payroll READ from *");
    }
}
