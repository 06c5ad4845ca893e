/** What the tests of upgrades share: the last release, and the answers that must outlast it. */
@NullMarked
package io.vecraft.e2e.upgrade;

import org.jspecify.annotations.NullMarked;
