package io.tidemark.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class LenderTest {
    private final AtomicInteger created = new AtomicInteger();
    private final Lender<Integer> lender = new Lender<>(2, created::incrementAndGet);

    @Test
    void manyThreadsInTurnShareOneTool() throws InterruptedException {
        for (int i = 0; i < 64; i++) {
            Thread loop = new Thread(() -> lender.giveBack(lender.borrow()));
            loop.start();
            loop.join();
        }
        assertThat(created).hasValue(1);
    }

    @Test
    void noToolIsLentTwiceOrBeyondTheLimit() {
        Integer first = lender.borrow();
        Integer second = lender.borrow();
        assertThat(second).isNotEqualTo(first);
        assertThat(lender.borrow()).isNull();
        lender.giveBack(first);
        lender.giveBack(second);
        assertThat(new Integer[] {lender.borrow(), lender.borrow()}).containsExactlyInAnyOrder(first, second);
        assertThat(created).hasValue(2);
    }
}
