package io.vecraft.program.rest;

import io.vecraft.client.VecraftClient;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The credential with which a command calls a server. */
public final class Bearer {
  /** No credential, whatever the environment has. */
  public static final Bearer NONE = new Bearer(builder -> builder.apiKey(""), "", Map.of());

  private final Consumer<VecraftClient.Builder> setting;
  private final String origin;
  private final Map<String, String> keyword;

  private Bearer(
      Consumer<VecraftClient.Builder> setting, String origin, Map<String, String> keyword) {
    this.setting = setting;
    this.origin = origin;
    this.keyword = keyword;
  }

  /**
   * A fixed key or token.
   *
   * @param origin completes "the server does not accept"
   */
  public static Bearer of(String text, String origin) {
    return new Bearer(builder -> builder.apiKey(text), origin, Map.of("api_key", text));
  }

  public static Bearer ofKey(Optional<String> key) {
    return key.map(text -> of(text, "this API key (VECRAFT_API_KEY or --api-key)")).orElse(NONE);
  }

  public static Bearer ofFile(Path file) {
    return new Bearer(
        builder -> builder.tokenFile(file),
        "the token in " + file,
        Map.of("token_file", file.toString()));
  }

  public static Bearer ofCommand(String command) {
    return new Bearer(
        builder -> builder.tokenCommand(command),
        "the token of --token-command",
        Map.of("token_command", command));
  }

  /** The same credential as a keyword of the Python client. */
  public Map<String, String> keyword() {
    return keyword;
  }

  void applyTo(VecraftClient.Builder builder) {
    setting.accept(builder);
  }

  /** The message for a server that answered 401 with this reason. */
  String refusal(String reason) {
    return origin.isEmpty()
        ? "the server requires an API key: set VECRAFT_API_KEY or use --api-key. Users run vecraft login"
        : "the server does not accept " + origin + ": " + reason;
  }
}
