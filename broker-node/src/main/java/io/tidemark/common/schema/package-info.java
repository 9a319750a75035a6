/** Turns Avro, Protobuf and JSON records into JSON with the schemas of a registry, for the console and the commands. */
package io.tidemark.common.schema;
