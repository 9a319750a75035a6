package io.tidemark.quorum.ratis;

import io.tidemark.node.Complaints;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;

/**
 * Answers a Kafka client that has reached the controllers' port, as one with {@code --bootstrap-controller} does. Such
 * a client retries after a closed connection until its timeout, but gives up at this error and shows its text. Only the
 * fixed part of a request's header is read.
 */
final class KafkaCaller extends ByteToMessageDecoder {
    private static final String ADVICE = "Tidemark's controllers do not speak Kafka's protocol: use --bootstrap-server"
            + " (bootstrap.servers) with the address of a broker";
    private static final Complaints COMPLAINTS = new Complaints();
    private static final int HEADER_BYTES = 8;
    private static final int MOST_BYTES = 4_096;
    private static final int MOST_REQUESTS = 8;

    private int requests;

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> unused) {
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int size = in.getInt(in.readerIndex());
        if (size < HEADER_BYTES || size > MOST_BYTES || requests == MOST_REQUESTS) {
            in.skipBytes(in.readableBytes());
            context.close();
        } else if (in.readableBytes() >= Integer.BYTES + size) {
            if (requests++ == 0) {
                COMPLAINTS.log("refused the Kafka client " + context.channel().remoteAddress() + ". " + ADVICE);
            }
            ByteBuf request = in.skipBytes(Integer.BYTES).readSlice(size);
            answer(context, request.readShort(), request.readShort(), request.readInt());
        }
    }

    private static void answer(ChannelHandlerContext context, short api, short version, int correlationId) {
        if (api == ApiKeys.API_VERSIONS.id) {
            boolean known = ApiKeys.API_VERSIONS.isVersionSupported(version);
            ApiVersionsResponseData versions = new ApiVersionsResponseData()
                    .setErrorCode((known ? Errors.NONE : Errors.UNSUPPORTED_VERSION).code());
            versions.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.API_VERSIONS));
            versions.apiKeys().add(ApiVersionsResponse.toApiVersion(ApiKeys.DESCRIBE_CLUSTER));
            send(context, versions, known ? version : 0, correlationId);
        } else if (api == ApiKeys.DESCRIBE_CLUSTER.id && ApiKeys.DESCRIBE_CLUSTER.isVersionSupported(version)) {
            DescribeClusterResponseData refusal = new DescribeClusterResponseData()
                    .setErrorCode(Errors.UNSUPPORTED_ENDPOINT_TYPE.code())
                    .setErrorMessage(ADVICE);
            send(context, refusal, version, correlationId);
        } else {
            context.close();
        }
    }

    private static void send(ChannelHandlerContext context, ApiMessage body, short version, int correlationId) {
        ByteBuffer response = RequestUtils.serialize(
                new ResponseHeaderData().setCorrelationId(correlationId),
                ApiKeys.forId(body.apiKey()).responseHeaderVersion(version),
                body,
                version);
        context.writeAndFlush(Unpooled.buffer().writeInt(response.remaining()).writeBytes(response));
    }
}
