package io.vecraft.journal.archive.format;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;

/** Versions of the archive's formats. Each object names its own. */
final class Formats {
  /** Of every kind of object. */
  static final int CURRENT = 1;

  /** Of log objects that leave out empty records. */
  static final int SPARSE = 2;

  /** Of bases that are a full backup, or were condensed from one. */
  static final int FULL_BACKUP = 2;

  /** Of the identity of an encrypted archive, which earlier releases must not write to. */
  static final int ENCRYPTED = 2;

  /** Of log objects that an erasure has rewritten. They are sparse. */
  static final int REWRITTEN = 3;

  private Formats() {}

  /**
   * Refuses an object of a later version.
   *
   * @param program that wrote it
   */
  static void require(String name, long format, String program) {
    require(name, format, CURRENT, program);
  }

  /**
   * Refuses an object of a later version.
   *
   * @param newest version of this kind of object
   */
  static void require(String name, long format, int newest, String program) {
    if (format < 1 || format > newest) {
      throw new VecraftException(
          ErrorCode.DATA_DAMAGED,
          "the object %s of the archive has format %d, written by version %s of Vecraft; this version reads up to %d"
              .formatted(name, format, program.isEmpty() ? "?" : program, newest));
    }
  }
}
