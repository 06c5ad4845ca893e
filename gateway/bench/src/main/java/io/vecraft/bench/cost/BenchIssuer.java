package io.vecraft.bench.cost;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;

/**
 * An issuer for one measurement. It signs with RS256, as most identity providers do.
 *
 * @param settings the file that makes a server trust it
 * @param token valid for twelve hours
 */
record BenchIssuer(Path settings, String token) {
  static BenchIssuer create(Path directory, String grant) throws IOException {
    String claims =
        """
        {"iss":"bench","aud":"vecraft","sub":"bench","exp":%d,"grants":["%s"]}\
        """
            .formatted(Instant.now().plus(Duration.ofHours(12)).getEpochSecond(), grant);
    String content =
        part("{\"alg\":\"RS256\"}".getBytes(US_ASCII)) + "." + part(claims.getBytes(US_ASCII));
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(2_048);
      KeyPair pair = generator.generateKeyPair();
      Signature signature = Signature.getInstance("SHA256withRSA");
      signature.initSign(pair.getPrivate());
      signature.update(content.getBytes(US_ASCII));
      return new BenchIssuer(write(directory, pair, grant), content + "." + part(signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has RSA", e);
    }
  }

  private static Path write(Path directory, KeyPair pair, String grant) throws IOException {
    Files.writeString(
        directory.resolve("issuer.pem"),
        "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(pair.getPublic().getEncoded())));
    return Files.writeString(
        directory.resolve("issuers.json"),
        """
        {"issuers": [{"name": "bench", "issuer": "bench", "audience": "vecraft",
                      "keys_file": "issuer.pem", "grants_claim": "grants", "max_grants": ["%s"]}]}
        """
            .formatted(grant));
  }

  private static String part(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
