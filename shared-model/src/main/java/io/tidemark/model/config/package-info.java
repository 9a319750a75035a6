/** Keeps the name of a main class of the first release. Nothing else belongs here. */
package io.tidemark.model.config;
