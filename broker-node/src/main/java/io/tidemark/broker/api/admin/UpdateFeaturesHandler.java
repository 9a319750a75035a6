package io.tidemark.broker.api.admin;

import io.tidemark.broker.api.ApiHandler;
import io.tidemark.broker.api.ClusterFeatures;
import io.tidemark.broker.controllers.QuorumMembership;
import io.tidemark.broker.net.Call;
import io.tidemark.model.metadata.MetadataLevel;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.UpdateFeaturesRequest.FeatureUpdateItem;
import org.apache.kafka.common.requests.UpdateFeaturesResponse;

/**
 * Handles UpdateFeatures at any broker: raises the metadata level. The broker asks every controller which levels it can
 * read, and submits the answers with the command; the active controller decides (R7.99). If one feature of a request is
 * invalid, none is changed.
 */
final class UpdateFeaturesHandler implements ApiHandler {
    private final QuorumRequest quorum;
    private final QuorumMembership members;
    private final ClusterFeatures features;

    UpdateFeaturesHandler(QuorumRequest quorum, QuorumMembership members, ClusterFeatures features) {
        this.features = features;
        this.quorum = quorum;
        this.members = members;
    }

    @Override
    public void handle(Call call) {
        UpdateFeaturesRequest request = (UpdateFeaturesRequest) call.body();
        FeatureUpdateItem metadata = null;
        for (FeatureUpdateItem update : request.featureUpdates()) {
            if (update.feature().equals(MetadataLevel.FEATURE)) {
                metadata = update;
            } else {
                String problem = features.problemWith(update.feature(), update.versionLevel());
                if (problem != null) {
                    answer(call, new ApiError(Errors.INVALID_UPDATE_VERSION, problem));
                    return;
                }
            }
        }
        if (metadata == null) {
            answer(call, ApiError.NONE);
        } else {
            raise(call, metadata.versionLevel());
        }
    }

    private void raise(Call call, int level) {
        UpdateFeaturesRequest request = (UpdateFeaturesRequest) call.body();
        members.voterLevels().whenComplete((voters, failure) -> {
            if (failure != null) {
                answer(call, new ApiError(Errors.REQUEST_TIMED_OUT, "no active controller answers"));
                return;
            }
            List<Integer> silent = voters.keySet().stream()
                    .filter(voter -> voters.get(voter) == 0)
                    .sorted()
                    .toList();
            if (!silent.isEmpty()) {
                answer(
                        call,
                        new ApiError(
                                Errors.INVALID_UPDATE_VERSION,
                                "controllers " + silent
                                        + " did not report the metadata levels that they can read; start them"));
                return;
            }
            QuorumCommand command = new QuorumCommand.FinalizeLevel(
                    MetadataLevel.FEATURE, level, voters, request.data().validateOnly(), QuorumRequest.requester(call));
            quorum.submit(command, request.data().timeoutMs(), (answer, problem) -> answer(call, outcome(answer)));
        });
    }

    private static ApiError outcome(QuorumReply.Answer answer) {
        if (answer == null) {
            return new ApiError(Errors.REQUEST_TIMED_OUT, "the active controller did not answer in time");
        }
        return answer.reply() instanceof QuorumReply.Refused refused
                ? new ApiError(Errors.forCode(refused.error().clientCode()), refused.message())
                : ApiError.NONE;
    }

    private static void answer(Call call, ApiError error) {
        Set<String> features = new TreeSet<>();
        if (!error.isFailure()) {
            ((UpdateFeaturesRequest) call.body()).featureUpdates().forEach(update -> features.add(update.feature()));
        }
        call.respond(UpdateFeaturesResponse.createWithErrors(error, features, 0));
    }
}
