/** The largest allowed requests, from many slow and vanishing clients at once. */
package io.vecraft.e2e.storm;
