package io.tidemark.console.api;

import io.tidemark.console.cluster.OwnResources;
import io.tidemark.console.cluster.User;
import io.tidemark.console.http.Refusal;
import io.tidemark.console.http.Request;
import io.tidemark.model.metadata.OwnResource;
import io.tidemark.model.metadata.OwnResource.DeletedTopic;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves {@code /api/v1/deleted}: lists the deleted topics that the cluster still keeps, and restores them. */
record DeletedApi(OwnResources own) {
    /** @param confirm repeats the name, if a topic that has it is to be replaced */
    record Restore(String name, String confirm) {}

    Rows<DeletedTopic> list(User user, Request request) {
        return Rows.matching(request, deleted(user), DeletedTopic::name);
    }

    private Stream<DeletedTopic> deleted(User user) {
        return Stream.of(own.read(user, OwnResource.DELETED, DeletedTopic[].class, "list the deleted topics"));
    }

    Done restore(User user, Request request) {
        Restore wanted = request.json(Restore.class);
        if (wanted.name() == null) {
            throw Refusal.badInput("the topic needs a name");
        } else if (wanted.confirm() != null) {
            Done.confirm(wanted.name(), wanted.confirm());
        }
        String warnings = deleted(user)
                .filter(topic -> topic.id().equals(request.path().get(1)))
                .flatMap(topic -> topic.warnings().stream())
                .map(line -> ". Warning: " + line)
                .collect(Collectors.joining());
        own.order(
                user,
                OwnResource.DELETED,
                wanted.confirm() == null ? OwnResource.RESTORE : OwnResource.REPLACE,
                TopicChanges.fitting(request.path().get(1) + " " + wanted.name()),
                "restore the topic");
        return new Done("restored the topic " + wanted.name() + warnings);
    }
}
