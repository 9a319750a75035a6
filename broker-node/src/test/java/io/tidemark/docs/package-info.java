/** Checks the manual, and generates its reference pages from the tables of the code. */
package io.tidemark.docs;
