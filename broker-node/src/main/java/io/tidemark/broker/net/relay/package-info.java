/** Carries the requests of the console's users, and questions about lag and health, from one broker to any other. */
package io.tidemark.broker.net.relay;
