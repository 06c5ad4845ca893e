package io.vecraft.index.text;

/** The rows that a {@link TextIndex} follows. They never change; any thread may ask. */
public interface TextRows {
  /** The number of rows so far. */
  int size();

  /** The metadata of the version that a row adds; no bytes if it adds none. */
  byte[] added(int row);

  /** The metadata of the version that a row ends; no bytes if it ends none. */
  byte[] ended(int row);
}
