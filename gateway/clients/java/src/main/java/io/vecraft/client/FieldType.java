package io.vecraft.client;

/** The type of a metadata field that a collection indexes. */
public enum FieldType {
  /** Text. */
  KEYWORD,
  /** A whole number. */
  INTEGER,
  /** Any number. */
  FLOAT,
  /** True or false. */
  BOOL,
  /** A time. */
  DATETIME,
  /** One that this version of the client does not know; see {@link CollectionInfo#details}. */
  UNKNOWN
}
