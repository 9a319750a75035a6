package io.tidemark.broker.disks;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks when the keeper begins a round. A row names the facts that are true. */
@Tag("core")
class RoundStartTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | 2 | report listed                       | BEGIN
            2 | 1 | report listed                       | BEGIN
            1 | 1 | report listed                       | BEGIN
            1 | 1 | report cordoned                     | BEGIN
            1 | 1 | report unsure                       | BEGIN
            1 | 1 | report                              | SKIP
            2 | 2 | listed cordoned unsure              | SKIP
            2 | 2 | unregistered unsure                 | SKIP
            2 | 2 | report listed stopped               | SKIP
            2 | 2 | report listed stopped busy          | SKIP
            2 | 2 | report listed busy                  | REPEAT
            2 | 2 | unregistered busy                   | REPEAT
            2 | 0 | report listed                       | END_BROKER
            2 | 0 | unregistered busy                   | END_BROKER
            2 | 0 | report listed stopped               | SKIP
            1 | 0 | report listed                       | SKIP
            """)
    void factsDecide(int drives, int online, String facts, RoundStart.Decision expected) {
        RoundStart.Metadata metadata = facts.contains("unregistered")
                ? RoundStart.Metadata.UNREGISTERED
                : new RoundStart.Metadata(
                        facts.contains("report"), facts.contains("listed"), facts.contains("cordoned"));

        RoundStart start = new RoundStart(
                drives, online, facts.contains("stopped"), facts.contains("busy"), facts.contains("unsure"), metadata);

        assertThat(start.decide()).isEqualTo(expected);
    }
}
