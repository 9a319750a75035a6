package io.tidemark.broker.health.rights;

import io.tidemark.broker.net.relay.Question;
import io.tidemark.broker.net.relay.QuestionId;
import io.tidemark.broker.net.relay.Relay;
import io.tidemark.broker.security.access.Rights;
import io.tidemark.broker.security.access.UsedRights;
import io.tidemark.model.metadata.ApplyView.Use;
import io.tidemark.model.metadata.ApplyView.Uses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Asks all brokers which rights the open connections of some principals have used. */
public record UseSurvey(Relay relay, Executor decoder) {
    public static final Question<String[], UsedRights.Found> QUESTION =
            new Question<>(QuestionId.USED_RIGHTS, String[].class, UsedRights.Found.class);

    private static final long PATIENCE_MS = 3_000;

    public CompletableFuture<Uses> take(Rights rights, List<String> principals) {
        return relay.survey(QUESTION, principals.toArray(String[]::new), PATIENCE_MS, decoder)
                .thenApplyAsync(answers -> joined(rights, answers), decoder);
    }

    private static Uses joined(Rights rights, Map<Integer, Optional<UsedRights.Found>> answers) {
        List<Use> uses = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        answers.forEach((broker, answer) -> {
            if (answer.isEmpty()) {
                gaps.add("broker " + broker + " does not answer");
            } else if (!answer.get().whole()) {
                gaps.add("broker " + broker + " has more clients than it can remember");
            }
            answer.ifPresent(found -> uses.addAll(found.uses()));
        });
        if (uses.removeIf(
                use -> !rights.has(AclOperation.DESCRIBE, ResourceType.fromCode(use.resourceType()), use.name()))) {
            gaps.add("some use topics or groups that you may not describe");
        }
        return new Uses(uses.stream().distinct().toList(), gaps);
    }
}
