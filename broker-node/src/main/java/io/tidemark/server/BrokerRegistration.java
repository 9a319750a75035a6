package io.tidemark.server;

import io.tidemark.broker.controllers.QuorumPort;
import io.tidemark.model.metadata.ErrorCode;
import io.tidemark.model.metadata.QuorumCommand;
import io.tidemark.model.metadata.QuorumReply;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this incarnation of the broker: retries until the controllers accept it or refuse it permanently (R7.1).
 */
final class BrokerRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRegistration.class);
    private static final long RETRY_MS = 100;

    private BrokerRegistration() {}

    /**
     * Returns the broker epoch. Throws IOException with the reason if the controllers will never accept this broker.
     * Blocks.
     */
    static long register(QuorumPort quorum, QuorumCommand.RegisterBroker first, BooleanSupplier stopped)
            throws IOException, InterruptedException {
        ErrorCode said = ErrorCode.NONE;
        QuorumCommand.RegisterBroker command = first;
        while (!stopped.getAsBoolean()) {
            try {
                QuorumReply.Answer answer =
                        quorum.submit(command).toCompletableFuture().get();
                if (answer.reply() instanceof QuorumReply.Registered) {
                    return answer.brokerEpoch();
                }
                QuorumReply.Refused refused = (QuorumReply.Refused) answer.reply();
                if (!mayPass(refused.error())) {
                    throw new IOException("the controllers refuse to register this broker: " + refused.message());
                }
                command = command.after(answer);
                if (refused.error() != said) {
                    said = refused.error();
                    LOG.warn("cannot register yet, retrying: {} ({})", refused.message(), refused.error());
                }
            } catch (ExecutionException e) {
                // A retry is safe: the same incarnation keeps its epoch if the first attempt was accepted (R7.2).
                LOG.warn(
                        "no answer to the registration, retrying: {}",
                        e.getCause().toString());
            }
            TimeUnit.MILLISECONDS.sleep(RETRY_MS);
        }
        throw new IOException("shut down before the controllers registered this broker");
    }

    private static boolean mayPass(ErrorCode error) {
        return error == ErrorCode.DUPLICATE_BROKER_REGISTRATION
                || error == ErrorCode.VOID_ENTRY
                || error == ErrorCode.NOT_CONTROLLER;
    }
}
