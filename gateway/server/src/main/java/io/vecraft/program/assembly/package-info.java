/**
 * What the single node and the processes of a cluster share: the wiring of the gateway, settings
 * and limits of the engine, the archive of a running journal, metrics and traces.
 */
@NullMarked
package io.vecraft.program.assembly;

import org.jspecify.annotations.NullMarked;
