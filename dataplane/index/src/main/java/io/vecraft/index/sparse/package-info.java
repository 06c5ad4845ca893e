/** Sparse vectors and their postings. */
@NullMarked
package io.vecraft.index.sparse;

import org.jspecify.annotations.NullMarked;
