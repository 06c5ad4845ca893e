package io.vecraft.edge.json;

import java.util.List;

/** The names of the fields that an object may have, by position. */
public final class Fields {
  /** Duplicates are kept in the bits of one number. */
  private static final int MOST = Long.SIZE;

  private final String[] names;

  private Fields(String[] names) {
    if (names.length > MOST) {
      throw new IllegalArgumentException("an object has at most " + MOST + " fields");
    }
    this.names = names;
  }

  public static Fields of(String... names) {
    return new Fields(names.clone());
  }

  public List<String> names() {
    return List.of(names);
  }

  /** The position of a field, -1 when there is none of that name. */
  public int indexOf(String name) {
    // Few names, most of them short: comparing one after the other beats hashing.
    for (int i = 0; i < names.length; i++) {
      if (names[i].equals(name)) {
        return i;
      }
    }
    return -1;
  }
}
