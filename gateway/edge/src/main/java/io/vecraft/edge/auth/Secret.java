package io.vecraft.edge.auth;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * The text of a key, {@code vk_ID_SECRET}, a token ({@code vt_}) or a code ({@code vc_}). It is
 * shown once; only the SHA-256 of the whole text is stored. A secret has 256 random bits, so a fast
 * hash is enough.
 */
public record Secret(String id, String text) {
  static final String KEY = "vk_";
  static final String TOKEN = "vt_";
  static final String CODE = "vc_";

  private static final int ID_BYTES = 8;
  private static final int ID_END = KEY.length() + 2 * ID_BYTES;
  private static final int SECRET_BYTES = 32;
  private static final int SECRET_CHARS = 43;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** It is only cloned: looking the algorithm up costs as much as hashing a credential. */
  private static final MessageDigest SHA_256 = newDigest();

  public static Secret newKey() {
    return ofKey(randomId());
  }

  /** Another secret of a key. */
  public static Secret ofKey(String id) {
    return make(KEY, id);
  }

  static Secret newToken() {
    return make(TOKEN, randomId());
  }

  static Secret newCode() {
    return make(CODE, randomId());
  }

  /** 16 hexadecimal digits. */
  public static String randomId() {
    return HexFormat.of().formatHex(random(ID_BYTES));
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  private static Secret make(String prefix, String id) {
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random(SECRET_BYTES));
    return new Secret(id, prefix + id + "_" + secret);
  }

  public ByteString sha256() {
    return ByteString.copyFrom(hash(text));
  }

  /** The id in a text that has the prefix and the length of those that are made here. */
  static Optional<String> id(String prefix, String text) {
    return text.length() == ID_END + 1 + SECRET_CHARS && text.startsWith(prefix)
        ? Optional.of(text.substring(prefix.length(), ID_END))
        : Optional.empty();
  }

  /** Whether a text has the form of an id. */
  public static boolean isId(String text) {
    if (text.length() != 2 * ID_BYTES) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return true;
  }

  static byte[] hash(String text) {
    MessageDigest digest;
    try {
      digest = (MessageDigest) SHA_256.clone();
    } catch (CloneNotSupportedException e) {
      digest = newDigest();
    }
    return digest.digest(text.getBytes(StandardCharsets.UTF_8));
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }

  @Override
  public String toString() {
    return "Secret[" + id + "]";
  }

  /** A key whose text a caller has made; empty if that has another form. */
  public static Optional<Secret> givenKey(String text) {
    return id(KEY, text)
        .filter(id -> isId(id) && text.substring(ID_END).matches("_[A-Za-z0-9_-]+"))
        .map(id -> new Secret(id, text));
  }
}
