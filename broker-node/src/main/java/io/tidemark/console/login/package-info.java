/** Finds out who uses the console, by the certificate and the logins of one listener. */
package io.tidemark.console.login;
