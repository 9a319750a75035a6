package io.tidemark.common.client;

import java.util.List;

/** A topic's id, with the leader (-1 for none) and the leader epoch of each partition. */
public record TopicLayout(String id, List<Integer> leaders, List<Integer> leaderEpochs) {}
