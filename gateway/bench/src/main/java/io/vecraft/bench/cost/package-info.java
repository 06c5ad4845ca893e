/** What credentials, the audit log and Qdrant's API add to a search. */
@NullMarked
package io.vecraft.bench.cost;

import org.jspecify.annotations.NullMarked;
