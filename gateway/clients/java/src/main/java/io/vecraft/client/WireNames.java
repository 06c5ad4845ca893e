package io.vecraft.client;

import java.util.Locale;

/** The texts of enum constants in the API. A newer server may have more of them than the client. */
final class WireNames {
  private WireNames() {}

  static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /** The constant with this text, else {@code unknown}. */
  static <E extends Enum<E>> E read(String text, E unknown) {
    for (E constant : unknown.getDeclaringClass().getEnumConstants()) {
      if (of(constant).equals(text)) {
        return constant;
      }
    }
    return unknown;
  }

  /** The text for a request, which cannot carry {@code unknown}. */
  static <E extends Enum<E>> String known(E constant, E unknown, String field) {
    if (constant == unknown) {
      throw Failure.invalid(
          field,
          unknown
              + " stands for a value of a newer server and cannot be sent; upgrade the client, or"
              + " send the text in CollectionInfo.details() with call()");
    }
    return of(constant);
  }
}
