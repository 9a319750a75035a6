/**
 * A broker's link to the controllers: sends commands to the active one, sends heartbeats, and receives the metadata log
 * as a stream of images. Only this package of the broker may use Ratis. Brokers are clients of the quorum, not members.
 */
package io.tidemark.broker.controllers.link;
