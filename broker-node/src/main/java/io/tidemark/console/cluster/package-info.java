/** The console's access to the cluster: requests under a user's principal, and facts that all users share. */
package io.tidemark.console.cluster;
