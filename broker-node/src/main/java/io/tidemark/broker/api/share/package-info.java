/**
 * ShareFetch and ShareAcknowledge with their sessions (Q5). The membership of share groups is in {@code api.groups}.
 */
package io.tidemark.broker.api.share;
