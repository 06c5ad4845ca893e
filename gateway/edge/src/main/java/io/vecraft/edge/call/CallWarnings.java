package io.vecraft.edge.call;

import com.fasterxml.jackson.databind.node.TextNode;
import io.vecraft.common.error.Warning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The warnings that the gateway itself adds to the answer of one call. Safe for concurrent use. */
public final class CallWarnings {
  /** A write by filter may concern any number of records; further ones are only counted. */
  private static final int KNOWN_MAX = 10_000;

  private volatile List<Warning> added = List.of();

  // The lock of this object guards it.
  private @Nullable Map<String, Concerned> byReason;

  /**
   * A record of a write.
   *
   * @param id empty if one is to be made
   * @param field of the request that a warning concerns
   */
  public record Subject(String id, String field) {}

  /** The records with one reason. */
  private static final class Concerned {
    private final String code;
    private final SequencedSet<Subject> known = new LinkedHashSet<>();
    private long count;
    private @Nullable Warning listed;

    Concerned(String code) {
      this.code = code;
    }

    Warning warning(String reason) {
      Subject first = known.getFirst();
      String name =
          first.id().isEmpty() ? first.field() : "id " + TextNode.valueOf(first.id()).toString();
      String records = count == 1 ? "1 record (" : count + " records (first: ";
      return new Warning(
          code,
          first.field(),
          records + name + "): " + reason,
          Optional.of(new Warning.Records(count, reason)));
    }
  }

  /** Adds a warning, unless one with its message exists. */
  public synchronized void add(Warning warning) {
    if (added.stream().noneMatch(known -> known.message().equals(warning.message()))) {
      added = and(List.of(warning));
    }
  }

  /** Adds warnings, also those whose message exists. */
  public synchronized void append(List<Warning> warnings) {
    added = List.copyOf(and(warnings));
  }

  /** Adds a record to the one warning with that reason, which counts them and names the first. */
  public synchronized void add(String code, Subject record, String reason) {
    if (byReason == null) {
      byReason = new HashMap<>();
    }
    Concerned concerned = byReason.computeIfAbsent(reason, _ -> new Concerned(code));
    // A patch is prepared again if its record has changed.
    if (concerned.known.size() < KNOWN_MAX && !concerned.known.add(record)) {
      return;
    }
    concerned.count++;
    relist(concerned, reason);
  }

  /** Takes a record out of the warning with that reason, unless some records are only counted. */
  public synchronized void withdraw(Subject record, String reason) {
    Concerned concerned = byReason == null ? null : byReason.get(reason);
    if (concerned != null && concerned.count <= KNOWN_MAX && concerned.known.remove(record)) {
      concerned.count--;
      relist(concerned, reason);
    }
  }

  private void relist(Concerned concerned, String reason) {
    var all = new ArrayList<>(added);
    int position = all.indexOf(concerned.listed);
    all.remove(concerned.listed);
    if (concerned.count > 0) {
      concerned.listed = concerned.warning(reason);
      all.add(position < 0 ? all.size() : position, concerned.listed);
    }
    added = List.copyOf(all);
  }

  /** The warnings so far. */
  public List<Warning> all() {
    return added;
  }

  /** The warnings so far, followed by those of the engine's answer. */
  public List<Warning> and(List<Warning> others) {
    return added.isEmpty() ? others : Stream.concat(added.stream(), others.stream()).toList();
  }
}
