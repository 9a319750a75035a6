package io.tidemark.quorum.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.config.QuorumRpc;
import io.tidemark.config.QuorumVoter;
import io.tidemark.node.ProcessStart;
import io.tidemark.node.ResolvedCluster;
import io.tidemark.quorum.TestNodes;
import io.tidemark.quorum.app.QuorumTool;
import io.tidemark.tls.Operator;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.RaftClientProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * X7: a false controller with a stolen certificate answers with serialised objects. The caller is a process of
 * its own, because the filter applies to a whole process.
 */
@Tag("long")
class SerialisedAnswersTest {
    private static final String RAN = "foreign code has run";

    @TempDir
    private Path folder;

    private final AtomicInteger calls = new AtomicInteger();

    private static final class Foreign extends IOException {
        private static final long serialVersionUID = 1L;

        private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
            System.out.println(RAN);
            in.defaultReadObject();
        }
    }

    @Test
    void callerRunsNoCodeOfAnAnswer() throws Exception {
        try (TestNodes nodes = new TestNodes(folder)) {
            Files.write(
                    folder.resolve("operator.properties"),
                    nodes.keys("operator-ann").entrySet().stream()
                            .map(Object::toString)
                            .toList());
            Server impostor = impostor(nodes);
            try {
                assertThat(ask(impostor, List.of())).doesNotContain(RAN);
                assertThat(calls).hasPositiveValue();
                assertThat(ask(impostor, List.of("-Djdk.serialFilter=*")))
                        .as("the attack works without the filter")
                        .contains(RAN);
            } finally {
                impostor.shutdownNow();
            }
        }
    }

    private Server impostor(TestNodes nodes) throws IOException {
        return FalseController.start(nodes.certificates("controller-101"), new RaftClientProtocolServiceImplBase() {
            @Override
            public StreamObserver<RaftClientRequestProto> unordered(StreamObserver<RaftClientReplyProto> answers) {
                calls.incrementAndGet();
                answers.onError(GrpcUtil.wrapException(new Foreign()));
                return new NoRequests();
            }
        });
    }

    private static final class NoRequests implements StreamObserver<RaftClientRequestProto> {
        @Override
        public void onNext(RaftClientRequestProto request) {}

        @Override
        public void onError(Throwable failure) {}

        @Override
        public void onCompleted() {}
    }

    /** Runs the tool that asks for the members, and returns its output. */
    private String ask(Server controller, List<String> options) throws Exception {
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-D" + Operator.PROPERTY + "=" + folder.resolve("operator.properties"),
                "-cp",
                System.getProperty("java.class.path"),
                Tool.class.getName(),
                "101@" + TestNodes.HOST + ":" + controller.getPort());
        builder.command().addAll(1, options);
        Process tool = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(tool.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            tool.destroyForcibly();
        }
        return Files.readString(output);
    }

    /** Starts the tool as the main class of the command does, which lies in another module. */
    static final class Tool {
        public static void main(String[] arguments) {
            ProcessStart.begin();
            ResolvedCluster cluster = ResolvedCluster.of(
                    "AAAAAAAAAAAAAAAAAAAAAA", QuorumRpc.GRPC, QuorumVoter.parseList(arguments[0]), List.of());
            System.exit(QuorumTool.run(cluster, System.out, System.err, "members"));
        }
    }
}
