/** Authenticates the console's users with the certificates and SASL mechanisms of one listener. */
package io.tidemark.console.login;
