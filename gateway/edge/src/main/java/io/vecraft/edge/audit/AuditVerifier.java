package io.vecraft.edge.audit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import io.vecraft.common.error.VecraftException;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the lines of an {@link AuditExport}: the numbers and the chain of each gateway, the end
 * line, and heads that were kept outside. Its memory grows with the starts of gateways and with the
 * heads, not with the events. Its messages repeat no free text of a line. For one thread.
 */
public final class AuditVerifier {
  private static final int PROBLEMS_MAX = 100;
  private static final Pattern BEGINNING =
      Pattern.compile(
          "\\{\"time\":\"([-0-9T:.]{23}Z)\",\"gateway\":\"([0-9a-f]{16})\",\"number\":([0-9]{1,18})"
              + ",\"kind\":\"([a-z_]+)\"(?:,\"lost\":([0-9]{1,18}))?");
  private static final Pattern ENDING = Pattern.compile(",\"chain\":\"([0-9a-f]{64})\"}");

  private final AuditChain hashes = new AuditChain();
  private final MessageDigest digest = AuditChain.sha256();
  private final Map<String, Event> newest = new LinkedHashMap<>();
  private final Map<String, Event> heads = new HashMap<>();

  // Which of them count is known from the end line only.
  private final Findings ofCopy = new Findings();
  private final Findings ofChains = new Findings();
  private final Findings ofBeginnings = new Findings();

  private @Nullable JsonNode end;
  private String earliest = "";
  private String latest = "";

  /** By the end line, the time up to which the export is complete. */
  private String until = "";

  /** By the end line, the time after which it can have no event. */
  private String lastPossible = "";

  private long lines;
  private long events;
  private int headsFound;

  /**
   * The result.
   *
   * @param gateways starts of gateways that have events
   * @param heads that were found in the log
   * @param problems empty if nothing is missing or changed
   * @param notes what could not be checked
   */
  public record Report(
      long events, int gateways, int heads, List<String> problems, List<String> notes) {}

  private record Event(
      String time, String gateway, long number, String kind, long lost, String chain) {
    static Optional<Event> of(String line) {
      Matcher first = BEGINNING.matcher(line);
      Matcher last =
          ENDING.matcher(line.substring(Math.max(0, line.length() - AuditChain.SUFFIX_BYTES)));
      if (!first.lookingAt() || !last.matches()) {
        return Optional.empty();
      }
      long lost = first.group(5) == null ? 0 : Long.parseLong(first.group(5));
      return Optional.of(
          new Event(
              first.group(1),
              first.group(2),
              Long.parseLong(first.group(3)),
              first.group(4),
              lost,
              last.group(1)));
    }

    String name() {
      return "event %d of gateway %s".formatted(number, gateway);
    }
  }

  /** The first problems, and the number of all. */
  private static final class Findings {
    private final List<String> first = new ArrayList<>();
    private long count;

    void add(String problem) {
      if (count++ < PROBLEMS_MAX) {
        first.add(problem);
      }
    }

    void addTo(List<String> problems) {
      problems.addAll(first);
      if (count > first.size()) {
        problems.add("and %d more".formatted(count - first.size()));
      }
    }
  }

  /**
   * Takes a line of a file of heads, before any line of the export.
   *
   * @return false if it has no head, like the other lines of a process's output
   */
  public boolean expect(String line) {
    Optional<Event> head =
        Event.of(line.substring(Math.max(0, line.indexOf(AuditChain.BEFORE_TIME))).strip());
    head.ifPresent(event -> heads.put(event.gateway() + "/" + event.number(), event));
    return head.isPresent();
  }

  /** Takes the next line of the export, without its line end. */
  public void add(String text) {
    String line = lines++ == 0 && text.startsWith("\uFEFF") ? text.substring(1) : text;
    if (line.isBlank()) {
      return;
    }
    if (end != null) {
      ofCopy.add("line %d follows the end line".formatted(lines));
    } else if (line.startsWith(AuditExport.END)) {
      try {
        JsonNode parsed = AuditQuery.parse(line);
        until = time(parsed.path("time"), 0);
        // The clocks of other gateways may be ahead, and an export waits for its own event.
        lastPossible = time(parsed.path("time"), AuditScan.SKEW_MS);
        if (parsed.has("to")) {
          until = Comparators.min(until, time(parsed.path("to"), 0));
          lastPossible = Comparators.min(lastPossible, time(parsed.path("to"), 0));
        }
        end = parsed;
      } catch (VecraftException | DateTimeException | ArithmeticException e) {
        ofCopy.add("line %d, the end line, is damaged".formatted(lines));
      }
    } else {
      byte[] bytes = line.getBytes(UTF_8);
      digest.update(bytes);
      digest.update((byte) '\n');
      Event.of(line)
          .ifPresentOrElse(
              event -> add(event, bytes),
              () -> ofCopy.add("line %d is not an audit event".formatted(lines)));
    }
  }

  private static String time(JsonNode text, long laterMs) {
    return AuditChain.time(Instant.parse(text.asText()).plusMillis(laterMs).toEpochMilli());
  }

  private void add(Event event, byte[] line) {
    events++;
    earliest = earliest.isEmpty() || event.time().compareTo(earliest) < 0 ? event.time() : earliest;
    latest = event.time().compareTo(latest) > 0 ? event.time() : latest;
    Event before = newest.get(event.gateway());
    long previous = before == null ? 0 : before.number();
    if (event.number() <= previous) {
      ofChains.add("line %d: %s is repeated or out of order".formatted(lines, event.name()));
      return;
    }
    long expected = previous + event.lost() + 1;
    if (event.number() > expected) {
      (before == null ? ofBeginnings : ofChains)
          .add(missing(event, previous + 1, event.number() - event.lost() - 1));
    } else {
      String link = before == null ? event.gateway() : before.chain();
      if (!hashes
          .next(link, line, 0, line.length - AuditChain.SUFFIX_BYTES)
          .equals(event.chain())) {
        ofChains.add(
            "line %d: %s, or the one before it, was changed".formatted(lines, event.name()));
      }
    }
    if (event.lost() > 0) {
      ofChains.add(
          "gateway %s lost %d events before %s: it could not write them"
              .formatted(event.gateway(), event.lost(), event.time()));
    }
    newest.put(event.gateway(), event);
    Event head = heads.remove(event.gateway() + "/" + event.number());
    if (head != null && head.chain().equals(event.chain())) {
      headsFound++;
    } else if (head != null) {
      ofChains.add(
          "line %d: %s differs from its head, so it or an earlier event was changed or removed"
              .formatted(lines, event.name()));
    }
  }

  private String missing(Event next, long first, long last) {
    String which =
        first == last ? "event %d".formatted(first) : "events %d to %d".formatted(first, last);
    return "before line %d (%s): %s of gateway %s %s missing"
        .formatted(lines, next.time(), which, next.gateway(), first == last ? "is" : "are");
  }

  /** The result, once all lines were added. */
  public Report finish() {
    var problems = new ArrayList<String>();
    var notes = new ArrayList<String>();
    JsonNode last = end;
    if (last != null && last.path("filtered").asBoolean()) {
      notes.add("the export is filtered, so it is compared with its end line only");
      if (headsFound > 0 || !heads.isEmpty()) {
        problems.add("a filtered export cannot be compared with heads: export all events");
      }
    } else {
      boolean whole = last != null && last.path("from_beginning").asBoolean();
      if (whole) {
        ofBeginnings.addTo(problems);
      } else if (events > 0) {
        notes.add("the events begin at %s; earlier ones are not checked".formatted(earliest));
      }
      ofChains.addTo(problems);
      compareHeads(last, whole, problems, notes);
    }
    ofCopy.addTo(problems);
    if (last == null) {
      problems.add("the end line is missing: the copy is cut off, or it is not an export");
    } else if (last.path("events").asLong() != events) {
      problems.add(
          "%d events were exported, and the copy has %d"
              .formatted(last.path("events").asLong(), events));
    } else if (!last.path("sha256").asText().equals(HexFormat.of().formatHex(digest.digest()))) {
      problems.add("the lines differ from those that were exported");
    }
    if (last != null && latest.compareTo(lastPossible) > 0) {
      problems.add(
          "the export is said to end at %s, but has an event of %s".formatted(until, latest));
    } else if (last != null) {
      notes.add("the export ends at %s; later events are not checked".formatted(until));
    }
    return new Report(events, newest.size(), headsFound, problems, notes);
  }

  private void compareHeads(
      @Nullable JsonNode last, boolean whole, List<String> problems, List<String> notes) {
    var absent = new Findings();
    int outside = 0;
    for (Event head : heads.values()) {
      boolean early = !whole && head.time().compareTo(earliest) < 0;
      boolean late = last != null && head.time().compareTo(until) > 0;
      if (early || late) {
        outside++;
      } else {
        absent.add("%s (%s) is among the heads, but missing".formatted(head.name(), head.time()));
      }
    }
    absent.addTo(problems);
    if (outside > 0 && outside == heads.size() && headsFound == 0) {
      problems.add(
          "all %d heads are before or after the export, so it cannot be compared with them: export a longer time"
              .formatted(outside));
    } else if (outside > 0) {
      notes.add("%d heads are before or after the export, and are not checked".formatted(outside));
    }
    if (headsFound == 0) {
      notes.add(
          "without heads, the removal of a gateway's last events and chains that were computed"
              + " again are not found");
    }
    long open = newest.values().stream().filter(e -> !e.kind().equals("stopped")).count();
    if (open > 0) {
      notes.add(
          "%d of the gateways have not stopped: they are running, or have crashed with events in"
                  .formatted(open)
              + " memory");
    }
  }
}
