package io.vecraft.program.standalone;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The settings that the tests of released Java clients use, as options of the command line. */
public record StandaloneConfig(List<String> options) {
  public record Tls(Path certificate, Path key) {}

  public static StandaloneConfig builder(Path data) {
    return new StandaloneConfig(List.of("--data", data.toString()));
  }

  public StandaloneConfig port(int port) {
    return with("--port=" + port);
  }

  public StandaloneConfig requireKeys(boolean required) {
    return required ? with("--require-keys") : this;
  }

  public StandaloneConfig tls(Optional<Tls> tls) {
    return tls.map(files -> with("--tls-cert=" + files.certificate(), "--tls-key=" + files.key()))
        .orElse(this);
  }

  public StandaloneConfig build() {
    return this;
  }

  private StandaloneConfig with(String... more) {
    var all = new ArrayList<>(options);
    all.addAll(List.of(more));
    return new StandaloneConfig(all);
  }
}
