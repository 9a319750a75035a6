package io.tidemark.server;

import io.tidemark.broker.api.admin.ApplyHandler;
import io.tidemark.broker.health.rights.UseSurvey;
import io.tidemark.broker.security.access.UsedRights;
import io.tidemark.model.metadata.OwnResource;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@link Part} that serves {@code tidemark export}, {@code diff} and {@code apply}. */
record ApplyWiring(BrokerContext broker, AccessWiring access, UseSurvey survey) implements Part {
    @Override
    public void register(Registry registry) {
        registry.resources().register(OwnResource.APPLY, new ApplyHandler(broker.image(), survey::take));
        registry.questions()
                .answer(
                        UseSurvey.QUESTION,
                        principals -> CompletableFuture.supplyAsync(
                                () -> access.authorization()
                                        .map(rights -> rights.used().of(List.of(principals)))
                                        .orElse(new UsedRights.Found(List.of(), true)),
                                survey.decoder()));
    }
}
