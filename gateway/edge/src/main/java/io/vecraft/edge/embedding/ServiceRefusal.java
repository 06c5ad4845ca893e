package io.vecraft.edge.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.net.http.HttpResponse;
import java.io.IOException;
import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * An answer other than 200 of a service that embeds or reranks, and what it means for the caller.
 *
 * @param message of the service; it may quote the input
 * @param pauseMs that the service asks for, or 0
 */
record ServiceRefusal(int status, String message, long pauseMs) {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final int MESSAGE_CHARS_MAX = 300;
  private static final long WAIT_MS_MAX = 86_400_000;

  /** Their bodies may repeat a part of the key. */
  private static final Set<Integer> ABOUT_KEYS = Set.of(401, 403);

  /**
   * Where services put the text: OpenAI and vLLM; Gemini; text-embeddings-inference, Ollama;
   * FastAPI.
   */
  private static final List<String> MESSAGES =
      List.of("/error/message", "/0/error/message", "/error", "/message", "/detail");

  private static final int TOO_LARGE = 413;

  /** No code says that a text exceeds a model's window, and each service has its own words. */
  private static final Pattern ABOUT_LENGTH =
      Pattern.compile(
          "(?i)too (long|large)|\\btokens\\b|\\bcharacters\\b|(context|input|sequence|token|max\\w*)[ _](length|size|window|limit)");

  /** Rate limits speak of tokens too, so a passing failure needs clearer words. */
  private static final Pattern CLEARLY_ABOUT_LENGTH =
      Pattern.compile(
          "(?i)(input|request|text|batch|prompt)s?( \\([^)]*\\))?( is)? too (long|large)|context (length|size|window)");

  private static final Set<Integer> INVALID = Set.of(400, TOO_LARGE, 422);
  private static final Set<Integer> BUSY = Set.of(408, 409, 429);
  private static final int SERVER_ERROR = 500;

  static ServiceRefusal of(HttpResponse<byte[]> answer) {
    return new ServiceRefusal(
        answer.statusCode(),
        message(answer.statusCode(), answer.body()),
        retryAfterMs(answer.headers(), Instant.now()).orElse(0));
  }

  /** Whether it says that a shorter input would be taken. */
  boolean isAboutLength() {
    return status == TOO_LARGE
        || (INVALID.contains(status) ? ABOUT_LENGTH : CLEARLY_ABOUT_LENGTH).matcher(message).find();
  }

  /** Whether a call with fewer texts may be taken. */
  boolean mayBeTooMuch() {
    return INVALID.contains(status) || isAboutLength();
  }

  /**
   * Whether one text may be the cause. The same answers are given for an expired key or a crash.
   */
  boolean mayBeAboutText() {
    return mayBeTooMuch() || (status == SERVER_ERROR && pauseMs == 0);
  }

  /** Whether the same call may succeed later. */
  boolean mayPass() {
    return (BUSY.contains(status) || status >= SERVER_ERROR) && !isAboutLength();
  }

  @Override
  public String toString() {
    return "HTTP status " + status + (message.isEmpty() ? "" : ": " + message);
  }

  /** The message in the body of a refusal, on one line; empty where it has none to show. */
  static String message(int status, byte[] body) {
    if (ABOUT_KEYS.contains(status)) {
      return "";
    }
    JsonNode json;
    try {
      json = MAPPER.readTree(body);
    } catch (IOException e) {
      return "";
    }
    for (String pointer : MESSAGES) {
      JsonNode found = json.at(pointer);
      if (found.isTextual()) {
        String line = found.textValue().replaceAll("[\\p{Cntrl}\\s]+", " ").strip();
        return line.length() <= MESSAGE_CHARS_MAX
            ? line
            : line.substring(0, MESSAGE_CHARS_MAX) + "...";
      }
    }
    return "";
  }

  /**
   * How long the service wants to be left alone: {@code retry-after-ms}, or {@code Retry-After} in
   * seconds, with a fraction too, or as a date.
   */
  static OptionalLong retryAfterMs(HttpHeaders headers, Instant now) {
    Optional<Double> millis = headers.firstValue("retry-after-ms").flatMap(ServiceRefusal::number);
    Optional<String> after = headers.firstValue("Retry-After");
    return millis
        .or(() -> after.flatMap(ServiceRefusal::number).map(seconds -> seconds * 1_000))
        .or(() -> after.flatMap(text -> until(text, now)))
        .filter(ms -> ms >= 0 && ms <= WAIT_MS_MAX)
        .map(ms -> OptionalLong.of((long) Math.ceil(ms)))
        .orElse(OptionalLong.empty());
  }

  private static Optional<Double> number(String text) {
    return text.strip().matches("[0-9]{1,9}([.][0-9]{1,9})?")
        ? Optional.of(Double.parseDouble(text.strip()))
        : Optional.empty();
  }

  private static Optional<Double> until(String date, Instant now) {
    try {
      Instant then =
          ZonedDateTime.parse(date.strip(), DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
      return Optional.of((double) Math.max(0, Duration.between(now, then).toMillis()));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
