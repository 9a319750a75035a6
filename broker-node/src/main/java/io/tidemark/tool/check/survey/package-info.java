/** Gathers the facts about a cluster and its machines from the health ports of its nodes, or of their stand-ins. */
package io.tidemark.tool.check.survey;
