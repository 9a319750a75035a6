/** Holds the JSON mappers that brokers, the console, commands and drills share. */
package io.tidemark.common.json;
