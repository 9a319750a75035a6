package io.tidemark.broker.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.broker.storage.log.TransactionalLog.Stop;
import io.tidemark.model.OffsetRange;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Damaged bytes never turn aborted records into committed ones (G3.12). */
@Tag("core")
class DamagedTransactionsTest {
    /** The batch at offset 1 begins a transaction that the marker at 3 aborts; its producer commits the next one. */
    private static final String HISTORY = "x=0; 1:a=1; 1:a=2; 1:abort; x=1; seal; 1:a=3; 1:commit; x=2; seal";

    private static final List<String> COMMITTED = List.of("0:x=0", "4:x=1", "5:a=3", "7:x=2");

    private final TransactionalLog rig = new TransactionalLog(1).write(HISTORY);
    private final TransactionalLog other = new TransactionalLog(2).write(HISTORY);

    DamagedTransactionsTest() throws IOException {}

    @Test
    void outcomeThatIsKnownOutlastsDamage() throws IOException {
        rig.damage(3);
        rig.restart(Stop.ORDERLY, 8);
        rig.scrub(3);
        assertThat(rig.log.transactions().hasDoubts(0)).isFalse();
        assertThat(rig.aborted(0, 3)).containsExactly("1@1");
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 1", "4, 4"})
    void offsetsFromTheOpenTransactionToTheDamageAreInDoubt(long damaged, long firstInDoubt) throws IOException {
        rig.damage(damaged);
        rig.restart(Stop.INDEX_DELETED, 8);
        for (long offset = 0; offset < 8; offset++) {
            assertThat(rig.log.transactions().damageAffecting(offset, offset + 1))
                    .as("offset %d", offset)
                    .isEqualTo(offset >= firstInDoubt && offset <= damaged ? damaged : -1);
        }

        rig.repairFrom(other);
        rig.log.rebuildTransactions();

        assertThat(rig.log.transactions().hasDoubts(0)).isFalse();
        assertThat(rig.committed()).isEqualTo(COMMITTED);
    }

    @ParameterizedTest
    @EnumSource(Stop.class)
    void stopRightAfterTheRepairFindsNoSnapshotThatLacksTheMarker(Stop stop) throws IOException {
        rig.damage(3);
        rig.restart(Stop.INDEX_DELETED, 8);
        rig.write("x=3").log.flushNow();
        rig.write("seal").repairFrom(other);
        rig.index.flush();

        rig.restart(stop, 9);

        assertThat(rig.committed()).containsExactly("0:x=0", "4:x=1", "5:a=3", "7:x=2", "8:x=3");
    }

    @Test
    void compactionStopsBelowATransactionInDoubt() throws IOException {
        rig.damage(3);
        rig.restart(Stop.INDEX_DELETED, 8);
        assertThat(rig.log.sealed(8).segments()).isEmpty();
    }

    /** G1.13, G3.5. */
    @Test
    void abortedRecordsThatARepairBringsBackStayAborted() throws IOException {
        rig.keyed().compact();
        rig.restart(Stop.INDEX_DELETED, 8);
        rig.damage(2);
        rig.scrub(2);

        rig.repairFrom(other);

        assertThat(rig.keyed().shape()).contains("2-2 2:a=2");
        assertThat(rig.committed()).containsExactly("5:a=3", "7:x=2");
    }

    /** G3.9. */
    @Test
    void rangeThatMayHaveAMarkerCannotBeGivenUp() throws IOException {
        rig.damage(3);
        rig.scrub(3);
        assertThatThrownBy(() -> rig.repair(repair -> repair.skip(new OffsetRange(3, 4))))
                .hasMessageContaining("the transaction that begins at offset 1");
    }

    /** G3.9. */
    @Test
    void rangeOutsideTransactionsCanBeGivenUp() throws IOException {
        rig.damage(7);
        rig.restart(Stop.INDEX_DELETED, 8);
        rig.repair(repair -> repair.skip(new OffsetRange(7, 8)));
        assertThat(rig.committed()).isEqualTo(COMMITTED.subList(0, 3));
    }
}
