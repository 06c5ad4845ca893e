package io.vecraft.journal.api;

import io.vecraft.proto.journal.CollectionDefinition;

/** The layout of a definition with which each storage node chooses layout and codes itself. */
public final class AutoLayout {
  public static final String NAME = "auto";

  private AutoLayout() {}

  public static boolean isChosen(CollectionDefinition definition) {
    return definition.getLayout().equals(NAME);
  }
}
