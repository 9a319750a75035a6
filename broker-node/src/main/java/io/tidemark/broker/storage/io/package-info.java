/**
 * The interfaces through which logs reach files and the index, with their values and exceptions. The simulation
 * replaces what is behind them.
 */
package io.tidemark.broker.storage.io;
