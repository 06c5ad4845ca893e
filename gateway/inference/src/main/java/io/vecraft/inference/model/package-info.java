/** Sentence models that run inside the gateway: their files, their runtime and their threads. */
@NullMarked
package io.vecraft.inference.model;

import org.jspecify.annotations.NullMarked;
