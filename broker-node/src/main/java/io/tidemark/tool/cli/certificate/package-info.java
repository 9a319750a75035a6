/**
 * {@code tidemark certificates}, which issues certificates for mutual TLS with the controllers. It needs no cluster.
 */
package io.tidemark.tool.cli.certificate;
