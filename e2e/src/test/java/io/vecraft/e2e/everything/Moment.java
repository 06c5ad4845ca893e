package io.vecraft.e2e.everything;

/**
 * What a read asks to see.
 *
 * @param level its consistency level
 * @param asOf a timestamp of the past, or 0 for the present
 */
public record Moment(String level, long asOf) {
  public static final Moment STRONG = new Moment("strong", 0);

  public static Moment at(long stamp) {
    return new Moment("eventual", stamp);
  }
}
