/** Collects the evidence of an incident in one archive, without any record or secret. */
package io.tidemark.tool.check.bundle;
