/** The services that all protocols share. */
@NullMarked
package io.vecraft.edge.service;

import org.jspecify.annotations.NullMarked;
