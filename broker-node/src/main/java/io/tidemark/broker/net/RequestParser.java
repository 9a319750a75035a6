package io.tidemark.broker.net;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.RequestHeader;

/** Parses the bytes of a frame into a request of Kafka's classes. */
final class RequestParser {
    /**
     * Largest request without records, in bytes. The few bytes of a topic or partition become objects many times as
     * large, so with the limit for records a single request could fill the heap. This limit is still far above what a
     * client with 100,000 partitions sends.
     */
    static final int MAX_BYTES_WITHOUT_RECORDS = 8 << 20;

    /**
     * Limits of a request header. No client sends tagged fields in it, and the client id has at most half of these
     * bytes.
     */
    static final int MAX_HEADER_BYTES = 64 << 10;

    static final int MAX_HEADER_TAGS = 100;
    /**
     * API key, version, correlation id, length of the client id and number of tagged fields; then tag and size of each
     * of them.
     */
    private static final int MAX_HEADER_FIELDS = 5 + 2 * MAX_HEADER_TAGS;

    // The limits of Produce and Fetch on an event loop: about 10,000 partitions each.
    private static final int QUICK_PRODUCE_FIELDS = 32 << 10;
    private static final int QUICK_FETCH_FIELDS = 64 << 10;

    private RequestParser() {}

    record Parsed(RequestHeader header, AbstractRequest body) {}

    /**
     * Parses one request, whose records are slices of {@code frame}. An ApiVersions request of an unknown version
     * becomes one of version 0 that carries the unknown version. Throws if any other request is unknown or malformed.
     */
    static Parsed parse(ByteBuffer frame) throws InvalidFrameException {
        return parse(frame, false);
    }

    /** Like {@link #parse}, for an event loop: returns null if the request must be parsed by a worker (X22). */
    static Parsed parseIfQuick(ByteBuffer frame) throws InvalidFrameException {
        short key = frame.remaining() < Short.BYTES ? -1 : frame.getShort(frame.position());
        if (key != ApiKeys.PRODUCE.id && key != ApiKeys.FETCH.id) {
            return RequestSizes.isSmall(key, frame.remaining()) ? parse(frame) : null;
        }
        try {
            return parse(frame, true);
        } catch (InvalidFrameException e) {
            return null; // The worker finds out whether the request is malformed or only large.
        }
    }

    /** @param quick true for a Produce or Fetch request on an event loop; the result may then be null */
    private static Parsed parse(ByteBuffer frame, boolean quick) throws InvalidFrameException {
        int bytes = frame.remaining();
        RequestHeader header;
        try {
            header = header(frame);
        } catch (RuntimeException e) {
            throw new InvalidFrameException(
                    "no readable request header of at most " + MAX_HEADER_TAGS + " tagged fields and "
                            + MAX_HEADER_BYTES + " bytes: " + e.getMessage(),
                    e);
        }
        ApiKeys key = header.apiKey();
        short version = header.apiVersion();
        if (key == ApiKeys.API_VERSIONS && !header.isApiVersionSupported()) {
            return new Parsed(header, new ApiVersionsRequest(new ApiVersionsRequestData(), (short) 0, version));
        }
        if (!key.isVersionEnabled(version, false)) {
            throw new InvalidFrameException("version " + version + " of " + key + " is not supported");
        }
        if (key != ApiKeys.PRODUCE && bytes > MAX_BYTES_WITHOUT_RECORDS) {
            throw new InvalidFrameException("a " + key + " request of " + bytes + " bytes is too large");
        }
        if (!quick && !RequestSizes.isSmall(key.id, bytes) && CollidingRows.areIn(key, version, frame)) {
            throw new InvalidFrameException("a " + key + " request has thousands of rows whose keys repeat or have the"
                    + " same hash code; send each once, in smaller requests");
        }
        int quickFields = key == ApiKeys.FETCH ? QUICK_FETCH_FIELDS : QUICK_PRODUCE_FIELDS;
        int maxFields = quick ? quickFields : RequestFields.MAX_FIELDS;
        try {
            if (quick && key == ApiKeys.PRODUCE && !RequestSizes.hasFewTopics(frame, version)) {
                return null;
            }
            return new Parsed(
                    header, AbstractRequest.parseRequest(key, version, new RequestFields(frame, maxFields)).request);
        } catch (RuntimeException e) {
            throw new InvalidFrameException(
                    "a " + key + " request of version " + version + " is not readable: " + e.getMessage(), e);
        }
    }

    /** Reads the header and leaves the frame at the start of the body. */
    private static RequestHeader header(ByteBuffer frame) {
        ByteBuffer start = frame.duplicate();
        start.limit(start.position() + Math.min(start.remaining(), MAX_HEADER_BYTES));
        // The version of the header depends on its first two fields.
        ApiKeys key = ApiKeys.forId(start.getShort(start.position()));
        short version = key.requestHeaderVersion(start.getShort(start.position() + Short.BYTES));
        RequestHeaderData fields = new RequestHeaderData(new RequestFields(start, MAX_HEADER_FIELDS), version);
        if (fields.clientId() == null) {
            fields.setClientId("");
        }
        frame.position(start.position());
        return new RequestHeader(fields, version);
    }
}
