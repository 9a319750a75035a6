package io.tidemark.broker.core.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ClusterImage;
import io.tidemark.model.metadata.MetadataRecord;
import io.tidemark.model.metadata.Mirror;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.MirrorStatus;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The grants of a source open no resource of this cluster's own (M6). In these tests a name that ends with a dash is a prefix. */
@Tag("core")
class CopiedGrantsTest {
    private static final Driver.Times TIMES = new Driver.Times(10_000, 600_000, 900_000);
    private static final byte READ = 3;
    private static final byte ALLOW = 3;

    private final ScriptedSource source = new ScriptedSource();
    private final ScriptedCopy copy = new ScriptedCopy();
    private Driver driver = new Driver("old", source, copy, TIMES);

    private static Acl acl(byte type, String name, byte permission) {
        return new Acl(type, name, name.endsWith("-") ? Acl.PREFIXED : Acl.LITERAL, "User:a", "*", READ, permission);
    }

    private void grant(byte type, String... names) {
        Stream.of(names).forEach(name -> source.acls.add(acl(type, name, ALLOW)));
    }

    private MirrorStatus start(String... patterns) {
        order(new MirrorOrder.Start(
                "old",
                Mirror.NO_VERSION,
                new Mirror.Settings(ScriptedSource.ID, List.of(patterns), 0, -1, Map.of(), true)));
        Stream.of("in", "shop-a", "pay-a").forEach(name -> source.ends(name, 0));
        return round();
    }

    private void order(MirrorOrder order) {
        assertThat(copy.submit(new QuorumCommand.OrderMirror(order, "test")))
                .isNotInstanceOf(QuorumReply.Refused.class);
    }

    private long version() {
        return copy.image().mirrors().named("old").version();
    }

    private void step(MirrorOrder.Kind kind) {
        order(new MirrorOrder.Step("old", version(), kind));
    }

    private MirrorStatus round() {
        copy.nowMs += TIMES.settingsMs();
        return driver.round("").orElseThrow();
    }

    private void create(String topic) {
        copy.submit(new QuorumCommand.CreateTopics(
                List.of(new QuorumCommand.NewTopic(topic, 1, 1, List.of(), Map.of())), false, "test"));
        assertThat(copy.image().topic(topic)).isNotNull();
    }

    private List<String> granted(byte type) {
        return copy.image().access().acls().values().stream()
                .filter(acl -> acl.resourceType() == type && !acl.denies())
                .map(Acl::name)
                .sorted()
                .toList();
    }

    @Test
    void wholeTwinHasTheSourcesGrantsAndKeepsThemAfterItsSwitch() {
        Stream.of(Acl.TOPIC, Acl.GROUP, Acl.TRANSACTIONAL_ID).forEach(type -> grant(type, "*", "shop-"));
        copy.ids.groups().add("shop-reader");
        assertThat(start("*").notes()).isEmpty();
        create("__consumer_offsets");
        order(new MirrorOrder.Rewind("old", version(), List.of(), List.of("in")));
        round();
        step(MirrorOrder.Kind.FORCE);
        create("shop-new");
        assertThat(copy.image().access().acls().values()).containsExactlyInAnyOrderElementsOf(source.acls);
    }

    @Test
    void grantsForManyTopicsStayWithinThePatterns() {
        source.acls.add(acl(Acl.TOPIC, "s", ALLOW).on(Acl.PREFIXED, "s"));
        grant(Acl.TOPIC, "*", "shop-x-", "pay-");
        assertThat(start("in", "shop-*").notes()).singleElement().asString().contains("LITERAL *", "PREFIXED s");
        assertThat(granted(Acl.TOPIC)).containsExactly("in", "shop-", "shop-x-");
    }

    @Test
    void ownTopicNarrowsTheGrantsInTheEntryThatCreatesIt() {
        grant(Acl.TOPIC, "*", "shop-", "pay-", "shop-own");
        start("*");
        create("shop-own");
        assertThat(granted(Acl.TOPIC)).containsExactly("in", "pay-", "pay-a", "shop-a");
        source.ends("shop-b", 0);
        round();
        assertThat(granted(Acl.TOPIC)).containsExactly("in", "pay-", "pay-a", "shop-a", "shop-b");
        source.acls.clear();
        round();
        assertThat(granted(Acl.TOPIC)).isEmpty();
    }

    /** A grant for each copy and user would fill the cluster with ACLs, after which no denial is copied. */
    @Test
    void manyCopiesShareTheShortestPrefixesWithoutAnOwnTopic() {
        IntStream.range(0, 101).forEach(n -> source.ends("shop-x" + n, 0));
        source.ends("shop", 0);
        grant(Acl.TOPIC, "*");
        start("*");
        create("shop-own");
        assertThat(granted(Acl.TOPIC)).containsExactly("i", "p", "shop", "shop-a", "shop-x");
        create("pay-own");
        round();
        assertThat(granted(Acl.TOPIC)).containsExactly("i", "pay-a", "shop", "shop-a", "shop-x");
        assertThat(copy.image().access().acls().values())
                .noneMatch(acl -> acl.appliesTo("shop-own") || acl.appliesTo("pay-own"));
    }

    @Test
    void sharedPrefixesStayWithinThePatterns() {
        create("shop-own");
        IntStream.range(0, 101).forEach(n -> source.ends("shop-x" + n, 0));
        grant(Acl.TOPIC, "*");
        start("in", "shop-*");
        assertThat(granted(Acl.TOPIC)).containsExactly("in", "shop-a", "shop-x");
    }

    @Test
    void driverThatHasMissedAnOwnTopicCannotOpenIt() {
        start("*");
        ClusterImage before = copy.image();
        create("own");
        copy.stale = before;
        grant(Acl.TOPIC, "*");
        round();
        copy.stale = null;
        assertThat(granted(Acl.TOPIC)).isEmpty();
    }

    @Test
    void denialsSurviveTheNarrowingAndADrop() {
        create("own");
        grant(Acl.TOPIC, "*");
        List<Acl> denials = Stream.of("*", "pay-", "shop-a")
                .map(name -> acl(Acl.TOPIC, name, Acl.DENY))
                .toList();
        source.acls.addAll(denials);
        start("*");
        order(new MirrorOrder.Drop("old", version(), List.of("shop-a")));
        round();
        assertThat(copy.image().access().acls().values()).containsAll(denials);
        assertThat(granted(Acl.TOPIC)).containsExactly("in", "pay-a");
    }

    @Test
    void ownGroupsAndTransactionalIdsStayClosed() {
        create("own");
        grant(Acl.GROUP, "*", "shop-", "pay-");
        grant(Acl.TRANSACTIONAL_ID, "*", "shop-", "pay-");
        source.offsets.putAll(Map.of("shop-g", 0L, "pay-g", 0L));
        copy.ids.groups().addAll(List.of("shop-g", "pay-own"));
        assertThat(start("*").notes()).singleElement().asString().contains("GROUP PREFIXED pay-");
        assertThat(granted(Acl.GROUP)).containsExactly("pay-g", "shop-", "shop-g");
        assertThat(granted(Acl.TRANSACTIONAL_ID)).containsExactly("*", "pay-", "shop-");
        copy.ids.transactional().add("pay-own");
        round();
        assertThat(granted(Acl.TRANSACTIONAL_ID)).containsExactly("shop-");
    }

    @Test
    void mirrorOfSomeTopicsCopiesNoWildcardAndWithdrawsNoPrefixFromAMovedApplication() {
        grant(Acl.GROUP, "*");
        grant(Acl.TRANSACTIONAL_ID, "*", "shop-", "pay-", "own-");
        source.offsets.put("g", 0L);
        copy.ids.transactional().add("own-1");
        start("in");
        copy.ids.transactional().add("pay-1");
        round();
        assertThat(granted(Acl.GROUP)).containsExactly("g");
        assertThat(granted(Acl.TRANSACTIONAL_ID)).containsExactly("pay-", "shop-");
    }

    @Test
    void grantsOfManyUsersForManyGroupsLeaveRoomForOtherAcls() {
        for (int n = 0; n < 101; n++) {
            source.acls.add(new Acl(Acl.GROUP, "*", Acl.LITERAL, "User:" + n, "*", READ, ALLOW));
            source.offsets.put("g" + n, 0L);
        }
        assertThat(start("in").notes()).anyMatch(note -> note.startsWith("201 grants for single groups"));
        Set<Acl> before = Set.copyOf(copy.image().access().acls().values());
        assertThat(before).hasSize(10_000);
        source.offsets.put("a", 0L);
        round();
        assertThat(Set.copyOf(copy.image().access().acls().values())).isEqualTo(before);
    }

    @Test
    void silentCoordinatorHoldsUpNoDenialNoRevocationAndNoTopic() {
        create("own");
        grant(Acl.GROUP, "*");
        grant(Acl.TOPIC, "pay-a");
        start("*");
        copy.idsFail = true;
        Acl denial = acl(Acl.TOPIC, "in", Acl.DENY);
        source.acls.set(1, denial);
        grant(Acl.TRANSACTIONAL_ID, "*");
        source.ends("new", 0);
        MirrorStatus status = round();
        assertThat(copy.image().access().acls().values()).containsExactlyInAnyOrder(source.acls.get(0), denial);
        assertThat(copy.image().topic("new")).isNotNull();
        assertThat(status.notes()).anyMatch(note -> note.contains("broker 2 is silent"));
        copy.idsFail = false;
        assertThat(round().notes()).isEmpty();
        assertThat(granted(Acl.TRANSACTIONAL_ID)).containsExactly("*");
    }

    /** The source may be about to fail, and the consumers then need these grants here. */
    @ParameterizedTest
    @CsvSource({"*, *", "in, g"})
    void newDriverThatCannotReadTheSourcesGroupsWithdrawsNoGrant(String pattern, String granted) {
        create("own");
        grant(Acl.GROUP, "*");
        source.offsets.put("g", 0L);
        copy.ids.groups().add("g");
        start(pattern);
        driver = new Driver("old", source, copy, TIMES);
        source.groupsFail = true;
        round();
        assertThat(granted(Acl.GROUP)).containsExactly(granted);
        source.acls.clear();
        round();
        assertThat(granted(Acl.GROUP)).isEmpty();
    }

    @Test
    void oldSourceKeepsTheGrantsThatServeItsOwnResources() {
        create("own");
        List<Acl> local =
                List.of(acl(Acl.TOPIC, "*", ALLOW), acl(Acl.GROUP, "shop-", ALLOW), acl(Acl.TOPIC, "shop-", ALLOW));
        copy.submit(new QuorumCommand.CreateAcls(
                local.stream()
                        .map(acl -> MetadataRecord.AclCreated.of(1, local.indexOf(acl), acl))
                        .toList(),
                "test"));
        start("shop-*");
        step(MirrorOrder.Kind.ADOPT_ACLS);
        round();
        assertThat(copy.image().access().acls().values()).containsExactlyInAnyOrder(local.get(0), local.get(1));
    }
}
