/** Text search: the analysis of texts into terms, and their index. No Lucene type leaves it. */
@NullMarked
package io.vecraft.index.text;

import org.jspecify.annotations.NullMarked;
