package io.vecraft.inference.embedding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.vecraft.inference.model.RetryAfter;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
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
        RetryAfter.millis(answer.headers(), Instant.now()).orElse(0));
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
}
