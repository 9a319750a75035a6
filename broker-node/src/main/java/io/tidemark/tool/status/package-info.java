/** Asks the ports of running nodes about a partition, a console or a whole cluster without an inventory. */
package io.tidemark.tool.status;
