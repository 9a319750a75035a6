package io.tidemark.broker.api.admin;

import com.google.common.base.Ascii;
import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.broker.security.access.AuditEvent;
import io.tidemark.broker.security.access.AuditEvent.Kind;
import io.tidemark.broker.security.access.AuditEvent.Who;
import io.tidemark.broker.security.access.AuditLog;
import io.tidemark.model.metadata.Acl;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.MirrorOrder;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Passes commands to the controllers, and tells the audit log of the changes that no request causes: those of mirrors and queues. */
public record AuditedCommands(QuorumPort quorum, AuditLog log) implements QuorumPort {
    @Override
    public CompletionStage<QuorumReply.Answer> submit(QuorumCommand command) {
        return quorum.submit(command).whenComplete((answer, failure) -> {
            if (log.enabled() && (answer == null || answer.error() != ErrorCode.UNFINISHED)) {
                note(command, answer);
            }
        });
    }

    @Override
    public CompletionStage<QuorumReply.Answer> attempt(QuorumCommand command) {
        return quorum.attempt(command);
    }

    private void note(QuorumCommand command, QuorumReply.Answer answer) {
        if (command instanceof QuorumCommand.CreateTopics create) {
            lines(create.client(), "CreateTopics", create.topics(), row -> "topic:" + row.name(), answer);
        } else if (command instanceof QuorumCommand.AlterConfigs groups) {
            lines(
                    groups.client(),
                    "MirrorSettings",
                    groups.changes(),
                    row -> "group:" + row.resource().name(),
                    answer);
        } else if (command instanceof QuorumCommand.AlterClientQuotas quotas) {
            lines(quotas.client(), "MirrorQuota", quotas.changes(), row -> "quota:" + row.entity(), answer);
        } else if (command instanceof QuorumCommand.OrderMirror given
                && given.order() instanceof MirrorOrder.Follow follow) {
            lines(given.client(), "MirrorTopic", follow.topics(), row -> "topic:" + row.name(), answer);
        } else if (command instanceof QuorumCommand.OrderMirror given
                && given.order() instanceof MirrorOrder.Acls acls) {
            Function<Acl, String> resource = acl ->
                    Ascii.toLowerCase(ResourceType.fromCode(acl.resourceType()).name()) + ":" + acl.name();
            lines(given.client(), "MirrorCreateAcl", acls.create(), resource, answer);
            lines(given.client(), "MirrorDeleteAcl", acls.delete(), resource, answer);
        }
    }

    private <T> void lines(
            String client, String action, List<T> rows, Function<T, String> resource, QuorumReply.Answer answer) {
        for (int i = 0; i < rows.size(); i++) {
            ErrorCode error = answer == null ? ErrorCode.REQUEST_TIMED_OUT : errorOfRow(answer, i);
            log.add(AuditEvent.ofChange(
                    Kind.CHANGE,
                    new Who(null, null, client),
                    action,
                    resource.apply(rows.get(i)),
                    error == ErrorCode.NONE ? rows.get(i).toString() : null,
                    Set.of(Errors.forCode(error.clientCode()))));
        }
    }

    private static ErrorCode errorOfRow(QuorumReply.Answer answer, int row) {
        if (answer.reply() instanceof QuorumReply.Topics topics) {
            return topics.results().get(row).error();
        }
        return answer.reply() instanceof QuorumReply.Rows each
                ? each.rows().get(row).error()
                : answer.error();
    }
}
