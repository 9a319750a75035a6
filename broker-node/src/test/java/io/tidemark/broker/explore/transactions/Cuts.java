package io.tidemark.broker.explore.transactions;

import io.tidemark.broker.core.cut.CutImages;
import io.tidemark.broker.core.cut.CutQuestion;
import io.tidemark.broker.core.cut.Cutter;
import io.tidemark.broker.core.cut.Notes;
import io.tidemark.broker.core.transaction.Marker;
import io.tidemark.model.Cut;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Takes the notes for a {@link CutterNode} from a {@link World}, and checks the finished cut. Two groups read t-0. The
 * client's transactions commit the offset of one, which counts them. The other commits each record as soon as it is
 * replicated. The metadata of an offset repeats it, so that the check sees if the cut had to lower it.
 */
final class Cuts {
    private static final String TRANSACTIONAL = "transactional";

    private Cuts() {}

    static Event note(World world, CutterNode cutter, LogNode leader) {
        int role = leader.address.role();
        int epoch = leader.address.epoch();
        if (cutter.step() == CutQuestion.Step.ENDS) {
            return new Event.Noted(
                    role, null, new Cut.End(Address.partition(role).id(), epoch, 0, leader.highWatermark, -1));
        }
        List<Cut.GroupOffsets> offsets = List.of(
                offset(TRANSACTIONAL, committed(leader, leader.highWatermark).size()),
                offset("plain", world.replicated[0]));
        return new Event.Noted(role, new Notes.Groups(Map.of(0, epoch), offsets), null);
    }

    private static Cut.GroupOffsets offset(String group, int offset) {
        return new Cut.GroupOffsets(
                group, false, CutImages.TOPIC, List.of(new Cut.Offset(0, offset, -1, String.valueOf(offset))));
    }

    /** Returns the transactions of two partitions that a restore of the log up to {@code end} shows as committed. */
    private static List<Batch> committed(LogNode leader, long end) {
        List<Batch> committed = new ArrayList<>();
        List<Batch> open = new ArrayList<>();
        for (LogNode.Entry entry : leader.log.subList(0, (int) end)) {
            if (entry.value() instanceof Marker marker) {
                Predicate<Batch> ends =
                        batch -> batch.producer().id() == marker.producer().id();
                if (marker.commit()) {
                    open.stream().filter(ends).forEach(committed::add);
                }
                open.removeIf(ends);
            } else if (entry.value() instanceof Batch batch && batch.partitions() == Address.PARTITIONS) {
                open.add(batch);
            }
        }
        return committed;
    }

    /** Gives the cutter the controllers' image, checks its cut, and then forgets that, so that more states are equal. */
    static void finish(World world, Address cutter) {
        List<Integer> epochs = IntStream.rangeClosed(0, Address.COORDINATOR)
                .mapToObj(role -> world.current(role).address.epoch())
                .toList();
        world.tell(cutter, new Event.Confirmed(epochs));
        Cut cut = ((Cutter.Done) world.cutters().get(cutter.epoch()).action).cut();
        Promises.require(cut.atomic() || world.hadFault(), "cut succeeds: without a fault, the result is %s", cut);
        // An unclean election can tear a transaction in the cluster itself.
        if (cut.atomic() && !world.unclean) {
            check(world, cut);
        }
        world.tell(cutter, new Event.Resigned());
    }

    private static void check(World world, Cut cut) {
        List<Batch> first = committed(world.current(0), cut.ends().get(0).highWatermark());
        List<Batch> second = committed(world.current(1), cut.ends().get(1).highWatermark());
        Promises.require(first.equals(second), "not torn: the cut commits %s in t-0, and %s in t-1", first, second);
        for (Cut.GroupOffsets group : cut.offsets()) {
            Cut.Offset offset = group.partitions().get(0);
            Promises.require(
                    offset.offset() == Long.parseLong(offset.metadata()),
                    "not ahead: the cut lacks records that a group has read");
            Promises.require(
                    !group.group().equals(TRANSACTIONAL) || offset.offset() == first.size(),
                    "not torn: the cut has the records of %s, and the offsets of %d transactions",
                    first,
                    offset.offset());
        }
    }
}
