package io.vecraft.inference.model;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The variables of Hugging Face's own clients, with the meaning that they have there. */
record HubSettings(Map<String, String> environment) {
  private static final long STALL_SECONDS_DEFAULT = 30;

  Path cache() {
    return value("HF_HUB_CACHE", "HUGGINGFACE_HUB_CACHE")
        .map(ModelSource::absolute)
        .orElseGet(() -> home().resolve("hub"));
  }

  private Path home() {
    return ModelSource.absolute(
        value("HF_HOME")
            .orElseGet(() -> value("XDG_CACHE_HOME").orElse("~/.cache") + "/huggingface"));
  }

  /** Without a slash at its end. */
  URI endpoint() {
    String text = value("HF_ENDPOINT").orElse("https://huggingface.co").replaceAll("/+$", "");
    if (!text.matches("https?://[A-Za-z0-9.:\\[\\]-]+(/[\\w.~/-]*)?")) {
      // The value is not repeated, because it may contain a password.
      throw new ModelException("HF_ENDPOINT is not of the form https://HOST[:PORT][/PATH]");
    }
    return URI.create(text);
  }

  boolean isOffline() {
    return isSet("HF_HUB_OFFLINE", "TRANSFORMERS_OFFLINE");
  }

  /** The same with only the cache. */
  HubSettings offline() {
    var changed = new HashMap<>(environment);
    changed.put("HF_HUB_OFFLINE", "1");
    return new HubSettings(changed);
  }

  Optional<String> token() {
    if (isSet("HF_HUB_DISABLE_IMPLICIT_TOKEN")) {
      return Optional.empty();
    }
    Optional<String> token = value("HF_TOKEN", "HUGGING_FACE_HUB_TOKEN").or(this::storedToken);
    if (token.isPresent() && !token.get().matches("[!-~]+")) {
      throw new ModelException("the token of Hugging Face (HF_TOKEN) has invalid characters");
    }
    return token;
  }

  private Optional<String> storedToken() {
    Path file = value("HF_TOKEN_PATH").map(ModelSource::absolute).orElse(home().resolve("token"));
    try {
      return Optional.of(Files.readString(file).strip()).filter(token -> !token.isEmpty());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** How long a request may receive nothing. */
  Duration stall() {
    return Duration.ofSeconds(
        value("HF_HUB_DOWNLOAD_TIMEOUT")
            .filter(text -> text.matches("[1-9]\\d{0,8}"))
            .map(Long::parseLong)
            .orElse(STALL_SECONDS_DEFAULT));
  }

  private boolean isSet(String... names) {
    return value(names)
        .filter(text -> Set.of("1", "ON", "YES", "TRUE").contains(text.toUpperCase(Locale.ROOT)))
        .isPresent();
  }

  private Optional<String> value(String... names) {
    return Stream.of(names)
        .map(environment::get)
        .filter(Objects::nonNull)
        .map(String::strip)
        .filter(text -> !text.isEmpty())
        .findFirst();
  }

  /** The environment holds secrets. */
  @Override
  public String toString() {
    return "HubSettings";
  }
}
