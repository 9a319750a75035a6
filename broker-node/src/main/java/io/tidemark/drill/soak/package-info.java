/**
 * Plans and judges a soak: a drill of any length with all kinds of clients, and with faults that a seed chooses. It
 * draws the faults, checks records as they are read, and finds what grows without cause. Nothing here uses I/O or a
 * clock, or starts a thread.
 */
package io.tidemark.drill.soak;
