package io.tidemark.quorum.ratis.guard;

import com.google.common.reflect.Reflection;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftServer;

/**
 * Refuses the calls of other controllers that are meant for another id. Ratis answers them, so a leader would count a
 * controller twice that listens at the former address of another one, and commit without a majority.
 */
public final class AddressedCalls {
    /** Answers the requests for a vote that only ask who listens at an address. */
    public interface Questions {
        /** Returns null for a real request. */
        RequestVoteReplyProto answer(RaftServer server, RequestVoteRequestProto request) throws IOException;
    }

    private AddressedCalls() {}

    /** Returns a stand-in for the server. It also passes changes of the members through {@link RecordedAddresses}. */
    public static RaftServer around(RaftServer server, Questions questions) {
        return Reflection.newProxy(RaftServer.class, (proxy, method, arguments) -> {
            Object request = arguments == null ? null : arguments[0];
            if (request instanceof AppendEntriesRequestProto append) {
                requireAddressee(server, append.getServerRequest());
            } else if (request instanceof InstallSnapshotRequestProto snapshot) {
                requireAddressee(server, snapshot.getServerRequest());
            } else if (request instanceof StartLeaderElectionRequestProto election) {
                requireAddressee(server, election.getServerRequest());
            } else if (request instanceof RequestVoteRequestProto vote) {
                RequestVoteReplyProto answer = questions.answer(server, vote);
                if (answer != null) {
                    return answer;
                }
                requireAddressee(server, vote.getServerRequest());
            } else if (request instanceof SetConfigurationRequest change) {
                arguments[0] = RecordedAddresses.kept(server, change);
            }
            try {
                return method.invoke(server, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static void requireAddressee(RaftServer server, RaftRpcRequestProto header) throws IOException {
        if (!header.getReplyId().equals(server.getId().toByteString())) {
            String meant = header.getReplyId().toStringUtf8();
            throw new IOException("controller " + server.getId() + " has received a call for controller " + meant
                    + ", which had this address; start controller " + meant + " at its new address");
        }
    }
}
