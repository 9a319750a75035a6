package io.tidemark.drill.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("core")
class SeenTransactionsTest {
    /** @param partitions the reader gets the one transaction from these */
    @ParameterizedTest
    @CsvSource({
        "committed, 01, ''",
        "committed, 0, torn",
        "committed, '', lost",
        "committed, 011, duplicated",
        "unanswered, 01, ''",
        "unanswered, '', ''",
        "unanswered, 1, torn",
        "aborted, '', ''",
        "aborted, 01, wrong"
    })
    void aTransactionIsReadWholeAndOnceOrNotAtAll(String end, String partitions, String expected) {
        TransactionOutcomes transactions =
                new TransactionOutcomes(new SoakTopic("payments", 2, SoakTopic.Keeping.BY_SIZE_IN_TRANSACTIONS, false));
        int number = transactions.begin(!end.equals("aborted"));
        if (end.equals("committed")) {
            transactions.commit(number);
        }
        Breaches breaches = new Breaches(words -> {});
        TransactionOutcomes.Seen seen = transactions.new Seen("the reader", breaches);

        partitions.chars().forEach(digit -> seen.add(digit - '0', 0, TransactionOutcomes.value(digit - '0', number)));
        seen.judgeAll(transactions.committedEnd());

        assertThat(String.join(
                        " ",
                        Stream.of(Breach.values())
                                .filter(breach -> breaches.count(breach) > 0)
                                .map(Breach::key)
                                .toList()))
                .isEqualTo(expected);
    }

    /** The reader gets partition 0 whole, and partition 1 from the transaction {@code first} on. Each has two offsets. */
    @ParameterizedTest
    @CsvSource({"50, 0, 100, 0", "50, 0, 98, 1", "50, 20, 100, 10", "201, 0, 402, 1"})
    void retentionTearsATransactionOnlyBelowALogStartThatItMayHaveReached(
            int first, long refused, long logStart, long torn) {
        TransactionOutcomes transactions =
                new TransactionOutcomes(new SoakTopic("payments", 2, SoakTopic.Keeping.BY_SIZE_IN_TRANSACTIONS, false));
        Breaches breaches = new Breaches(words -> {});
        TransactionOutcomes.Seen seen = transactions.new Seen("the reader", breaches);
        for (int number = 0; number < 300; number++) {
            transactions.commit(transactions.begin(true));
            transactions.written(1, number, 2L * number);
            seen.add(0, 2L * number, TransactionOutcomes.value(0, number));
        }
        seen.metStart(1, refused, logStart);
        IntStream.range(first, 300).forEach(number -> seen.add(1, 2L * number, TransactionOutcomes.value(1, number)));
        seen.judgeAll(300);

        assertThat(breaches.count(Breach.TORN)).isEqualTo(torn);
    }
}
