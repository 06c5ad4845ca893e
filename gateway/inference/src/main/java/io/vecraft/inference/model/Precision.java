package io.vecraft.inference.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The numbers with which a model multiplies. */
public enum Precision {
  /** Those of its ONNX file, or else {@link #FLOAT32}. A definition then names none. */
  AS_PUBLISHED,
  FLOAT32,
  INT8;

  /** The name in a definition. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  public static Optional<Precision> of(String text) {
    return Stream.of(FLOAT32, INT8).filter(one -> one.text().equals(text)).findFirst();
  }
}
