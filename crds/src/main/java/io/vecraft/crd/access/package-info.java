/** The resources {@code ApiKey} and {@code AccessPolicy}. */
@NullMarked
package io.vecraft.crd.access;

import org.jspecify.annotations.NullMarked;
