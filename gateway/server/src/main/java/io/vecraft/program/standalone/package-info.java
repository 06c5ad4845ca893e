/** The single node: journal, storage nodes, query processor and gateway in one process. */
@NullMarked
package io.vecraft.program.standalone;

import org.jspecify.annotations.NullMarked;
