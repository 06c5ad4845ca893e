package io.vecraft.journal.archive.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * The format of an encrypted object: "VECRAEN1", the key's id, a random salt and nonce, then the
 * content in AES-256-GCM. HKDF-SHA256 derives the object's key from the salt, so no key is used
 * twice. The header and the object's name are associated data.
 */
final class Envelope {

  private static final byte[] MAGIC = "VECRAEN1".getBytes(StandardCharsets.US_ASCII);
  private static final int SALT_AT = MAGIC.length + ArchiveKeys.ID_BYTES;
  private static final int NONCE_AT = SALT_AT + 32;
  private static final int HEADER_BYTES = NONCE_AT + 12;
  private static final int TAG_BYTES = 16;
  private static final int KEY_BYTES = 32;

  private Envelope() {}

  /** The id of an object's key; empty for a plain object. */
  static Optional<String> keyId(byte[] object) {
    return object.length >= HEADER_BYTES + TAG_BYTES
            && Arrays.equals(object, 0, MAGIC.length, MAGIC, 0, MAGIC.length)
        ? Optional.of(HexFormat.of().formatHex(object, MAGIC.length, SALT_AT))
        : Optional.empty();
  }

  static byte[] seal(String name, byte[] content, String keyId, SecretKey key) {
    byte[] object = new byte[HEADER_BYTES + content.length + TAG_BYTES];
    ByteBuffer.wrap(object)
        .put(MAGIC)
        .put(HexFormat.of().parseHex(keyId))
        .put(ArchiveKeys.random(HEADER_BYTES - SALT_AT));
    try {
      cipher(Cipher.ENCRYPT_MODE, name, object, key)
          .doFinal(content, 0, content.length, object, HEADER_BYTES);
      return object;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot encrypt with AES-256-GCM", e);
    }
  }

  /** The content; empty if the object was changed or renamed. */
  static Optional<byte[]> open(String name, byte[] object, SecretKey key) {
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, name, object, key)
              .doFinal(object, HEADER_BYTES, object.length - HEADER_BYTES));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java cannot decrypt AES-256-GCM", e);
    }
  }

  private static Cipher cipher(int mode, String name, byte[] object, SecretKey key)
      throws GeneralSecurityException {
    var derivation =
        HKDFParameterSpec.ofExtract()
            .addIKM(key)
            .addSalt(Arrays.copyOfRange(object, SALT_AT, NONCE_AT))
            .thenExpand(MAGIC, KEY_BYTES);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        KDF.getInstance("HKDF-SHA256").deriveKey("AES", derivation),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, object, NONCE_AT, HEADER_BYTES - NONCE_AT));
    cipher.updateAAD(object, 0, HEADER_BYTES);
    cipher.updateAAD(name.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
