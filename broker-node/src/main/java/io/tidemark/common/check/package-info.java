/**
 * Tries whether a directory or a bucket does all that backups and the cold tier assume of a store. Commands and brokers both
 * run these trials, and report them as findings, as every check does.
 */
package io.tidemark.common.check;
