/** The port of the console: HTTP, its bounds, its defences against other sites, and the files of the pages. */
package io.tidemark.console.http;
