/** Notes what clients do with some topics, while a drill or a test watches an application. */
package io.tidemark.broker.health.watch;
