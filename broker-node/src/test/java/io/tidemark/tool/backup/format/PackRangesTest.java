package io.tidemark.tool.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares lists of pieces, whose older part is in a file, with plain lists. */
@Tag("core")
class PackRangesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void listBehavesAlikeWhereverItsBytesLie(int seed) throws IOException {
        Random random = new Random(seed);
        List<PackRange> model = new ArrayList<>();
        PackRanges list = PackRanges.NONE;
        try (ScratchFile file = new ScratchFile()) {
            long written = 0;
            for (int step = 0; step < 300; step++) {
                PackRanges before = list;
                for (int i = random.nextInt(30); i >= 0; i--) {
                    long first = list.isEmpty() ? 7 : list.end;
                    model.add(new PackRange(any(random), any(random), 1 + any(random), first, first + 1 + any(random)));
                    list = list.plus(model.getLast());
                }
                assertThat(list.sharedTo(before)).isEqualTo(before.isEmpty() ? list.first : before.end);
                int at = random.nextInt(model.size());
                switch (random.nextInt(12)) {
                    case 0 -> {
                        list = list.from(model.get(at).end() - 1);
                        model.subList(0, at).clear();
                    }
                    case 1 -> {
                        list = list.upTo(model.get(at).end());
                        model.subList(at + 1, model.size()).clear();
                    }
                    case 2 -> {
                        int size = list.encoded.size();
                        file.append(list.encoded.read(0, size));
                        list = new PackRanges(
                                list.first,
                                list.end,
                                new PieceBytes(file, written, size, PieceBytes.NONE.newer()),
                                list.bytes(),
                                list.lastPack());
                        written += size;
                    }
                    default -> {}
                }

                assertThat(Lists.newArrayList(list)).isEqualTo(model);
                assertThat(list.newest(64)).isEqualTo(model.subList(Math.max(0, model.size() - 64), model.size()));
                assertThat(list.bytes())
                        .isEqualTo(model.stream().mapToLong(PackRange::length).sum());
                assertThat(list.lastPack())
                        .isGreaterThanOrEqualTo(
                                model.stream().mapToInt(PackRange::pack).max().orElseThrow());
            }
        }
    }

    /** Returns numbers whose varints have every length. */
    private static int any(Random random) {
        return random.nextInt(1 << random.nextInt(31));
    }
}
