/** Gives the driver of each mirror a thread, and connects it to the source and to the brokers of this cluster. */
package io.tidemark.broker.mirror.driver;
