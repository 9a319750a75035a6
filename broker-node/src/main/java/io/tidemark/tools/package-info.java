/** Programs for operators. They read a broker's files or reach a cluster as a client does; no broker runs them. */
package io.tidemark.tools;
