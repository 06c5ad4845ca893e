package io.vecraft.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The credential of a client: a fixed key, or a token from a file or a command that is read again
 * before it ends. Safe for concurrent use.
 */
final class BearerSource {
  static final Duration FILE_KEPT = Duration.ofSeconds(10);
  static final Duration OUTPUT_KEPT = Duration.ofMinutes(5);

  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(2);
  private static final long RETRY_MS = 5_000;
  private static final long AHEAD_MS = 60_000;
  private static final int BYTES_MAX = 16 << 10;
  private static final String FILE = "token_file";
  private static final String COMMAND = "token_command";

  private record Held(String text, long renewMs, long endMs) {}

  private final Supplier<String> read;
  private final Duration kept;
  private final LongSupplier nowMs;
  private volatile Held held = new Held("", 0, 0);

  /**
   * A source that has not read yet.
   *
   * @param kept how long a token is used at most before it is read again
   */
  BearerSource(Supplier<String> read, Duration kept, LongSupplier nowMs) {
    this.read = read;
    this.kept = kept;
    this.nowMs = nowMs;
  }

  /** A key that never changes; empty for none. */
  static BearerSource ofKey(String key) {
    String text = key.isBlank() ? "" : Checks.header(key, "api_key");
    BearerSource source = new BearerSource(() -> text, OUTPUT_KEPT, () -> 0);
    source.held = new Held(text, Long.MAX_VALUE, Long.MAX_VALUE);
    return source;
  }

  static BearerSource ofFile(Path file) {
    return new BearerSource(() -> contentOf(file), FILE_KEPT, System::currentTimeMillis);
  }

  static BearerSource ofCommand(String command) {
    return new BearerSource(() -> outputOf(command), OUTPUT_KEPT, System::currentTimeMillis);
  }

  /** The credential, unless it has to be read again first. It never blocks. */
  Optional<String> fresh() {
    Held now = held;
    return nowMs.getAsLong() < now.renewMs() ? Optional.of(now.text()) : Optional.empty();
  }

  /**
   * The credential, read again if that is due. If reading fails, one that has not ended is kept.
   *
   * @throws InvalidArgumentException if there is none
   */
  String get() {
    return fresh().orElseGet(this::renewIfDue);
  }

  private synchronized String renewIfDue() {
    Optional<String> ofAnotherThread = fresh();
    if (ofAnotherThread.isPresent()) {
      return ofAnotherThread.get();
    }
    try {
      return renew();
    } catch (InvalidArgumentException e) {
      long now = nowMs.getAsLong();
      if (now >= held.endMs()) {
        throw e;
      }
      held = new Held(held.text(), Math.min(now + RETRY_MS, held.endMs()), held.endMs());
      return held.text();
    }
  }

  /** Whether reading again can give another credential. */
  boolean isRenewable() {
    return held.renewMs() != Long.MAX_VALUE;
  }

  /** The credential to try after the server has refused one; it may be the same. */
  synchronized String after(String refused) {
    return held.text().equals(refused) ? renew() : held.text();
  }

  private String renew() {
    String text = read.get();
    long now = nowMs.getAsLong();
    long end = endMs(text);
    // A token that is about to end is not read for every call: its source may have no newer one.
    long left = Math.max(Math.max(end - now - AHEAD_MS, (end - now) / 2), RETRY_MS);
    held = new Held(text, now + Math.min(kept.toMillis(), left), end);
    return text;
  }

  /** The claim exp of a JSON Web Token; other credentials do not say when they end. */
  private static long endMs(String token) {
    String[] parts = token.split("\\.", -1);
    try {
      JsonNode exp =
          Json.parse(Base64.getUrlDecoder().decode(parts.length == 3 ? parts[1] : "")).path("exp");
      return exp.isNumber() ? (long) Math.max(0, exp.asDouble() * 1000) : Long.MAX_VALUE;
    } catch (IllegalArgumentException notBase64) {
      return Long.MAX_VALUE;
    }
  }

  private static String contentOf(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return token(in.readNBytes(BYTES_MAX + 1), FILE, "the file " + file + " must hold");
    } catch (IOException e) {
      String reason = Files.exists(file) ? "cannot be read: " + e : "does not exist";
      throw Failure.invalid(FILE, "the file " + file + " " + reason);
    }
  }

  /** Messages leave out the command and its output, because either may hold a secret. */
  private static String outputOf(String command) {
    boolean isWindows = System.getProperty("os.name", "").startsWith("Windows");
    List<String> shell = isWindows ? List.of("cmd", "/c", command) : List.of("sh", "-c", command);
    Process process;
    try {
      process = new ProcessBuilder(shell).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw Failure.invalid(COMMAND, "the shell " + shell.get(0) + " cannot be started");
    }
    CompletableFuture<Boolean> isLate =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, COMMAND_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    CompletableFuture<Void> unused = isLate.thenRun(() -> end(process));
    try (InputStream out = process.getInputStream()) {
      process.getOutputStream().close();
      byte[] output = out.readNBytes(BYTES_MAX + 1);
      int code = output.length > BYTES_MAX ? 0 : process.waitFor();
      if (code != 0) {
        throw Failure.invalid(COMMAND, failure(isLate, "failed with exit code " + code));
      }
      return token(output, COMMAND, "the command must print");
    } catch (IOException e) {
      throw Failure.invalid(COMMAND, failure(isLate, "has output that cannot be read"));
    } catch (InterruptedException e) {
      throw Operations.interrupted();
    } finally {
      isLate.complete(false);
    }
  }

  private static String failure(CompletableFuture<Boolean> isLate, String otherwise) {
    return "the command "
        + (isLate.isDone() ? "did not end within " + COMMAND_LIMIT.toSeconds() + " s" : otherwise);
  }

  private static void end(Process process) {
    if (process.isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }

  private static String token(byte[] bytes, String field, String source) {
    String text = new String(bytes, StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
    boolean isOneWord = text.chars().allMatch(c -> c > ' ' && c <= '~' && c != '"');
    if (text.isEmpty() || bytes.length > BYTES_MAX || !isOneWord) {
      throw Failure.invalid(field, source + " one token and nothing else, without quotes");
    }
    return text;
  }
}
