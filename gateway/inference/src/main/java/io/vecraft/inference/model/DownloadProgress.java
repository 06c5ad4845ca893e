package io.vecraft.inference.model;

/** Is notified several times a second while a file of a model is downloaded. */
@FunctionalInterface
public interface DownloadProgress {
  /**
   * @param url of the file
   * @param bytes that have arrived; equal to {@code total} in the last call for a file
   */
  void at(String url, long bytes, long total);
}
