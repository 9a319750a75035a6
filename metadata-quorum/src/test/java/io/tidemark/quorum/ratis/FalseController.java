package io.tidemark.quorum.ratis;

import io.tidemark.quorum.FreePorts;
import io.tidemark.quorum.TestNodes;
import io.tidemark.tls.Certificates;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.grpc.RaftClientProtocolServiceGrpc.RaftClientProtocolServiceImplBase;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/** Starts a server that poses as a controller with a given certificate, on a free port (X7). */
final class FalseController {
    private FalseController() {}

    static Server start(Certificates shown, RaftClientProtocolServiceImplBase answers) throws IOException {
        return NettyServerBuilder.forAddress(new InetSocketAddress(TestNodes.HOST, FreePorts.next()))
                .sslContext(GrpcUtil.buildSslContextForServer(GrpcTlsConfig.newBuilder()
                        .setSslProvider(SslProvider.JDK)
                        .setKeyManager(shown.keyManager())
                        .build()))
                .addService(answers)
                .build()
                .start();
    }
}
