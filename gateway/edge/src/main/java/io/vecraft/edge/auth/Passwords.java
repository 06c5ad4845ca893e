package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.text.Normalizer;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Hashes passwords with Argon2id. The stored text has the PHC format, so it names its costs, and a
 * later release can choose others. Each hash takes 19 MiB, so the caller bounds how many run.
 */
public final class Passwords {
  public static final int CHARS_MIN = 12;
  public static final int CHARS_MAX = 1_024;

  private static final int MEMORY_KIB = 19 * 1_024;
  private static final int PASSES = 2;
  private static final int LANES = 1;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BYTES = 32;
  private static final Pattern STORED =
      Pattern.compile(
          "\\$argon2id\\$v=19\\$m=(\\d{1,6}),t=(\\d{1,2}),p=(\\d{1,2})"
              + "\\$([A-Za-z0-9+/]+)\\$([A-Za-z0-9+/]+)");

  private Passwords() {}

  /**
   * Checks the length of a new password; there are no other rules.
   *
   * @throws VecraftException {@code invalid_argument} about {@code password}
   */
  public static void check(String password) {
    int chars = password.codePointCount(0, password.length());
    if (chars < CHARS_MIN || chars > CHARS_MAX) {
      throw new VecraftException(
          ErrorCode.INVALID_ARGUMENT,
          "a password has %d to %d characters".formatted(CHARS_MIN, CHARS_MAX),
          "password");
    }
  }

  /** The text to store. */
  public static String hash(String password) {
    byte[] salt = Secret.random(SALT_BYTES);
    byte[] hash = derive(password, costs(MEMORY_KIB, PASSES, LANES).withSalt(salt), HASH_BYTES);
    Base64.Encoder base64 = Base64.getEncoder().withoutPadding();
    return "$argon2id$v=19$m="
        + MEMORY_KIB
        + ",t="
        + PASSES
        + ",p="
        + LANES
        + "$"
        + base64.encodeToString(salt)
        + "$"
        + base64.encodeToString(hash);
  }

  /** Whether a password is the stored one. Without a stored one it takes as long, and is not. */
  public static boolean matches(String password, String stored) {
    if (password.codePointCount(0, password.length()) > CHARS_MAX) {
      // No stored one is that long, and normalising could make it many times longer.
      return false;
    }
    Matcher parts = STORED.matcher(stored);
    if (!parts.matches()) {
      var unused = hash(password);
      return false;
    }
    byte[] expected = Base64.getDecoder().decode(parts.group(5));
    Argon2Parameters.Builder parameters =
        costs(
                Integer.parseInt(parts.group(1)),
                Integer.parseInt(parts.group(2)),
                Integer.parseInt(parts.group(3)))
            .withSalt(Base64.getDecoder().decode(parts.group(4)));
    return MessageDigest.isEqual(derive(password, parameters, expected.length), expected);
  }

  private static Argon2Parameters.Builder costs(int memoryKib, int passes, int lanes) {
    return new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
        .withVersion(Argon2Parameters.ARGON2_VERSION_13)
        .withMemoryAsKB(memoryKib)
        .withIterations(passes)
        .withParallelism(lanes);
  }

  private static byte[] derive(String password, Argon2Parameters.Builder parameters, int bytes) {
    // Keyboards and systems encode the same accented letter in different ways.
    String normal = Normalizer.normalize(password, Normalizer.Form.NFKC);
    var generator = new Argon2BytesGenerator();
    generator.init(parameters.build());
    byte[] hash = new byte[bytes];
    generator.generateBytes(normal.getBytes(StandardCharsets.UTF_8), hash);
    return hash;
  }
}
