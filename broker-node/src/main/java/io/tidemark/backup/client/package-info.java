/** The connections over which backups and restores send their own requests to brokers. */
package io.tidemark.backup.client;
