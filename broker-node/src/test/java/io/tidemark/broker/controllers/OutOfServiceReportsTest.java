package io.tidemark.broker.controllers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MonoTime;
import io.tidemark.model.PartitionId;
import io.tidemark.model.TopicId;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumCommand.FailedReplica;
import io.tidemark.model.metadata.QuorumCommand.ReportOutOfService;
import io.tidemark.model.metadata.QuorumReply;
import io.tidemark.model.metadata.QuorumReply.Rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a broker reports its failed partitions to the controllers, and what a report contains. */
@Tag("core")
class OutOfServiceReportsTest {
    private static final PartitionId ONE = new PartitionId(new TopicId(1, 2), 1);
    private static final PartitionId TWO = new PartitionId(new TopicId(1, 2), 2);

    private final List<ReportOutOfService> sent = new ArrayList<>();
    private CompletableFuture<QuorumReply.Answer> answer;
    private long nowMs = 1_000;
    private long epoch = 7;

    private final OutOfServiceReports reports = new OutOfServiceReports(
            3,
            () -> epoch,
            new QuorumPort() {
                @Override
                public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
                    sent.add((ReportOutOfService) command);
                    answer = new CompletableFuture<>();
                    return answer;
                }

                @Override
                public CompletionStage<QuorumReply.Answer> attempt(QuorumCommand command) {
                    throw new AssertionError("a report may be sent again");
                }
            },
            () -> new MonoTime(nowMs));

    private void answered(ErrorCode... rows) {
        answer.complete(new QuorumReply.Answer(
                1,
                new QuorumReply.Rows(
                        Arrays.stream(rows).map(error -> new Row(error, "")).toList())));
    }

    private ReportOutOfService last() {
        return sent.getLast();
    }

    @Test
    void eachReportListsAllFailedPartitions() {
        reports.failed(ONE, 5, true, "one");
        reports.failed(TWO, 6, false, "two");
        assertThat(sent).as("one at a time").hasSize(1);
        nowMs += 10;
        answered(ErrorCode.NONE);
        assertThat(last())
                .isEqualTo(new ReportOutOfService(
                        3,
                        7,
                        2,
                        List.of(
                                new FailedReplica(ONE, 5, true, 10, false, "one"),
                                new FailedReplica(TWO, 6, false, 10, false, "two"))));
        answered(ErrorCode.NONE, ErrorCode.NONE);
        reports.over(ONE);
        assertThat(last().replicas()).extracting(FailedReplica::id).containsExactly(TWO);
        answered(ErrorCode.NONE);
        reports.over(ONE);
        reports.controllerAnswered(1);
        reports.controllerAnswered(1);
        assertThat(sent).as("a controller that was not told before").hasSize(4);
    }

    @Test
    void newActiveControllerReceivesFailuresAndEarlierDecisions() {
        reports.controllerAnswered(1);
        assertThat(sent).as("all is well").isEmpty();
        reports.failed(ONE, 5, true, "one");
        answered(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE);
        assertThat(reports.keepsRole(ONE)).isTrue();
        reports.controllerAnswered(1);
        assertThat(sent).hasSize(1);
        reports.controllerAnswered(2);
        assertThat(last().replicas()).containsExactly(new FailedReplica(ONE, 5, true, 0, true, "one"));
    }

    @Test
    void unansweredReportIsSentAgain() {
        reports.failed(ONE, 5, true, "one");
        answer.completeExceptionally(new QuorumPort.OutcomeUnknownException("late", null));
        assertThat(sent).hasSize(1);
        reports.controllerAnswered(1);
        assertThat(sent).hasSize(2);
        answer.complete(new QuorumReply.Answer(-1, new QuorumReply.Refused(ErrorCode.INVALID_REQUEST, "unknown")));
        reports.controllerAnswered(1);
        assertThat(sent).as("after a pause").hasSize(2);
        nowMs += OutOfServiceReports.PAUSE_MS;
        reports.controllerAnswered(1);
        assertThat(sent).hasSize(3);
    }

    @Test
    void nothingIsSentBeforeRegistration() {
        epoch = -1;
        reports.failed(ONE, 5, true, "one");
        reports.controllerAnswered(1);
        assertThat(sent).isEmpty();
        epoch = 7;
        reports.controllerAnswered(1);
        assertThat(sent).hasSize(1);
    }
}
