/** Shows the status of mirrors to the mirror tool and the console, in the warnings of the health port, and as metrics. */
package io.tidemark.broker.health.mirror;
