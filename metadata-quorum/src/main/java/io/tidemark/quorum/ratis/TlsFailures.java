package io.tidemark.quorum.ratis;

import com.google.common.base.Throwables;
import io.tidemark.config.HostPort;
import io.tidemark.config.QuorumVoter;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.Operator;
import java.net.ConnectException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/** Explains a request to a controller that failed because of TLS. The transport only says that the connection ended. */
public final class TlsFailures {
    private static final Set<Status.Code> BROKEN = Set.of(Status.Code.UNAVAILABLE, Status.Code.UNKNOWN);

    private TlsFailures() {}

    /**
     * Returns the cause and the cure; empty if the failure has nothing to do with TLS. Blocks for up to a second.
     *
     * @param identity with which the request was sent
     */
    public static Optional<String> explain(QuorumVoter controller, Optional<NodeIdentity> identity, Throwable failure) {
        List<Throwable> causes = Throwables.getCausalChain(failure);
        boolean broken = causes.stream()
                .anyMatch(cause -> cause instanceof StatusRuntimeException status
                        && BROKEN.contains(status.getStatus().getCode()));
        if (!broken || causes.stream().anyMatch(ConnectException.class::isInstance)) {
            return Optional.empty();
        }
        return Operator.explain(
                new HostPort(controller.host(), controller.port()),
                identity.isPresent(),
                ControllerClient.firstLine(failure));
    }
}
