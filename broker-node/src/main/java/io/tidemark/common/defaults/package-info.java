/** Finds the defaults that a whole cluster gives its topics, for brokers and for tools. */
package io.tidemark.common.defaults;
