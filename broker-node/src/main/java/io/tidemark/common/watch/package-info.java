/** What a broker tells the tool that watches an application's topics and groups. It travels as JSON. */
package io.tidemark.common.watch;
