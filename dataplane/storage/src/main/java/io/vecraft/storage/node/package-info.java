/**
 * The storage node as other modules see it. Each package below it uses only those before it: {@code
 * life}, {@code budget}, {@code config}, {@code replica}, {@code feed}, {@code fetch}, {@code
 * supervisor}, {@code job}.
 */
@NullMarked
package io.vecraft.storage.node;

import org.jspecify.annotations.NullMarked;
