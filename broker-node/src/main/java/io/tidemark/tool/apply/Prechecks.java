package io.tidemark.tool.apply;

import io.tidemark.common.defaults.TopicChecks;
import io.tidemark.model.metadata.ApplyView;
import io.tidemark.model.metadata.Ownership.Kind;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;

/** Finds the usual mistakes in topics for a user who lacks the rights for a trial run, as the job for a pull request does. */
public final class Prechecks {
    private Prechecks() {}

    /** Returns a sentence for each mistake. The view must be one of Tidemark. */
    public static List<String> of(Plan plan, Definitions files, ApplyView view) {
        Set<String> refusals = new LinkedHashSet<>();
        for (Step step : plan.changes()) {
            Definitions.Topic topic = files.topics().get(step.subject().name());
            if (step.subject().kind() != Kind.TOPIC || topic == null) {
                continue;
            }
            String start = topic.place() + ": the " + step.subject() + ": ";
            boolean addsReplicas = step instanceof Step.CreateTopic
                    || (step instanceof Step.SetReplicas change
                            && change.to() > change.from().first());
            if (addsReplicas && topic.replicas() != null && topic.replicas() > view.brokers()) {
                refusals.add(start + "only " + view.brokers() + " brokers take replicas; add a broker");
            }
            Optional.ofNullable(TopicChecks.problem(topic.settings()))
                    .ifPresent(problem -> refusals.add(start + problem));
            try {
                Topic.validate(topic.name());
            } catch (InvalidTopicException e) {
                refusals.add(start + e.getMessage());
            }
        }
        return List.copyOf(refusals);
    }
}
