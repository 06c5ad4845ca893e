/**
 * Archives in S3, Google Cloud Storage and Azure Blob Storage: the only user of their libraries.
 */
@NullMarked
package io.vecraft.journal.cloud;

import org.jspecify.annotations.NullMarked;
