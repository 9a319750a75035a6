/** Decides who a client is ({@code login}) and what it may do ({@code access}). Nothing here knows a socket. */
package io.tidemark.broker.security;
