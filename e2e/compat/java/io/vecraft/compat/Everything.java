package io.vecraft.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.vecraft.client.ApiKey;
import io.vecraft.client.CollectionInfo;
import io.vecraft.client.VecraftClient;

/** Runs with a released client, against a server with the collections of everything.py. */
public final class Everything {
  private Everything() {}

  public static void main(String[] arguments) {
    try (VecraftClient client = VecraftClient.builder().endpoint(arguments[0]).build()) {
      assertThat(client.collections())
          .extracting(CollectionInfo::name)
          .contains("only-texts", "with-everything", "Any Name, \u00e4");
      assertThat(client.collection("only-texts").dimension()).isZero();
      assertThat(client.get("with-everything", "all").vector()).containsExactly(1, 0);
      assertThat(client.get("with-everything", "none").vector()).isEmpty();
      assertThat(client.keys()).extracting(ApiKey::name).contains("restricted");
    }
  }
}
