package io.vecraft.client;

import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One call of the API.
 *
 * @param parse reads an answer; what it throws means that another program answered
 * @param isUndecided whether an answer needs another attempt
 * @param recordsBefore those of an upload or a long list that other requests have
 */
record Call<T>(
    RestRequest request,
    Kind kind,
    Consistency consistency,
    Function<Answer, T> parse,
    Predicate<T> isUndecided,
    long recordsBefore) {
  Call(
      RestRequest request,
      Kind kind,
      Consistency consistency,
      Function<Answer, T> parse,
      Predicate<T> isUndecided) {
    this(request, kind, consistency, parse, isUndecided, 0);
  }

  /** What a call has to do with session tokens. */
  enum Kind {
    /** It is the caller's own request: no token, and the response as it is. */
    RAW,
    /** It is about collections and the cluster. */
    INFO,
    /** It reads records at a level of consistency. */
    READ,
    /** It reads records and has no level, but sees the client's own writes. */
    OWN_READ,
    /** Later reads must see it. */
    WRITE
  }

  static <T> Call<T> of(Kind kind, RestRequest request, Function<Answer, T> parse) {
    return new Call<>(request, kind, Consistency.DEFAULT, parse, result -> false);
  }

  static <T> Call<T> read(RestRequest request, Consistency consistency, Function<Answer, T> parse) {
    return new Call<>(request, Kind.READ, consistency, parse, result -> false);
  }

  Call<T> ofTenant(String name) {
    return new Call<>(request.tenant(name), kind, consistency, parse, isUndecided, recordsBefore);
  }

  boolean mayWrite() {
    return kind == Kind.WRITE || (kind == Kind.RAW && request.mayWrite());
  }

  /** Whether it shows what is written now. */
  boolean seesWrites() {
    return kind == Kind.OWN_READ || (kind == Kind.READ && !consistency.isPast());
  }
}
