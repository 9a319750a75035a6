package io.tidemark.broker.net.peer;

import io.tidemark.broker.net.Frame;
import org.apache.kafka.common.requests.AbstractResponse;

/** A response of another broker. The records in a Fetch response are slices of its frame. */
public interface PeerResponse extends Frame {
    AbstractResponse body();
}
