/** What the tests of upgrades share: the releases, and the answers that must outlast them. */
@NullMarked
package io.vecraft.e2e.upgrade;

import org.jspecify.annotations.NullMarked;
