package io.vecraft.common.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Private keys in PEM, in the forms that OpenSSL and cert-manager write: PKCS#8 ({@code BEGIN
 * PRIVATE KEY}), PKCS#1 ({@code BEGIN RSA PRIVATE KEY}) and SEC 1 ({@code BEGIN EC PRIVATE KEY}).
 * Java reads the first only; the others are what it has inside.
 */
public final class PrivateKeys {
  private static final Pattern BLOCK =
      Pattern.compile(
          "-----BEGIN ((?:RSA |EC |ENCRYPTED |DSA |OPENSSH )?PRIVATE KEY)-----(.*?)-----END"
              + " \\1-----",
          Pattern.DOTALL);

  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final int PARAMETERS = 0xa0;
  private static final byte[] VERSION_0 = hex("020100");

  /** The algorithm rsaEncryption, with its parameter NULL. */
  private static final byte[] RSA = hex("300d06092a864886f70d0101010500");

  /** The algorithm id-ecPublicKey; the curve follows it. */
  private static final byte[] EC = hex("06072a8648ce3d0201");

  private PrivateKeys() {}

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  /**
   * Reads the first private key of a PEM text.
   *
   * @throws GeneralSecurityException if there is none that can be used; its message says why
   */
  public static PrivateKey parse(String pem) throws GeneralSecurityException {
    return parse(pem, Optional.empty());
  }

  /** The same, where a key in PKCS#8 may be encrypted. */
  public static PrivateKey parse(String pem, Optional<String> passphrase)
      throws GeneralSecurityException {
    Matcher block = BLOCK.matcher(pem);
    if (!block.find()) {
      throw new InvalidKeySpecException("the file has no line \"BEGIN PRIVATE KEY\"");
    }
    String kind = block.group(1);
    String body = block.group(2);
    if ((kind.startsWith("ENCRYPTED") && passphrase.isEmpty()) || body.contains("ENCRYPTED")) {
      throw new InvalidKeySpecException(
          "the private key is encrypted; store it without a passphrase (openssl pkey -in FILE)");
    }
    byte[] der;
    try {
      der = Base64.getMimeDecoder().decode(body);
    } catch (IllegalArgumentException e) {
      throw new InvalidKeySpecException("the private key is not valid base64", e);
    }
    return switch (kind) {
      case "PRIVATE KEY" -> key(der);
      case "ENCRYPTED PRIVATE KEY" -> key(decrypt(der, passphrase.orElseThrow()));
      case "RSA PRIVATE KEY" -> key(wrap(RSA, der));
      case "EC PRIVATE KEY" -> key(wrap(element(SEQUENCE, EC, curve(der)), der));
      default ->
          throw new InvalidKeySpecException(
              "a \"" + kind + "\" cannot be used; a key of RSA or elliptic curves is needed");
    };
  }

  private static byte[] decrypt(byte[] der, String passphrase) throws GeneralSecurityException {
    try {
      var info = new EncryptedPrivateKeyInfo(der);
      var secret = new PBEKeySpec(passphrase.toCharArray());
      return info.getKeySpec(SecretKeyFactory.getInstance(info.getAlgName()).generateSecret(secret))
          .getEncoded();
    } catch (IOException | GeneralSecurityException e) {
      throw new InvalidKeySpecException(
          "the private key cannot be decrypted with the passphrase", e);
    }
  }

  private static PrivateKey key(byte[] pkcs8) throws GeneralSecurityException {
    var spec = new PKCS8EncodedKeySpec(pkcs8);
    for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        // Try the next algorithm.
        continue;
      }
    }
    throw new InvalidKeySpecException("the private key is neither of RSA nor of elliptic curves");
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return element(SEQUENCE, VERSION_0, algorithm, element(OCTET_STRING, key));
  }

  /** The parameters of a SEC 1 key, which name its curve. */
  private static byte[] curve(byte[] sec1) throws InvalidKeySpecException {
    try {
      int at = contentAt(sec1, 0);
      while (at < sec1.length) {
        int content = contentAt(sec1, at);
        int end = content + length(sec1, at);
        if ((sec1[at] & 0xff) == PARAMETERS) {
          return Arrays.copyOfRange(sec1, content, end);
        }
        at = end;
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
      throw new InvalidKeySpecException("the private key is damaged", e);
    }
    throw new InvalidKeySpecException("the private key does not name its curve");
  }

  /** Where the content of the DER element at {@code at} begins. */
  private static int contentAt(byte[] der, int at) {
    int first = der[at + 1] & 0xff;
    return at + 2 + (first < 0x80 ? 0 : first & 0x7f);
  }

  private static int length(byte[] der, int at) {
    int first = der[at + 1] & 0xff;
    if (first < 0x80) {
      return first;
    }
    int length = 0;
    for (int i = 0; i < (first & 0x7f); i++) {
      length = Math.addExact(Math.multiplyExact(length, 256), der[at + 2 + i] & 0xff);
    }
    return length;
  }

  private static byte[] element(int tag, byte[]... contents) {
    int length = 0;
    for (byte[] content : contents) {
      length += content.length;
    }
    var out = new ByteArrayOutputStream(length + 4);
    out.write(tag);
    if (length < 0x80) {
      out.write(length);
    } else if (length < 0x100) {
      out.write(0x81);
      out.write(length);
    } else {
      out.write(0x82);
      out.write(length >> 8);
      out.write(length);
    }
    for (byte[] content : contents) {
      out.writeBytes(content);
    }
    return out.toByteArray();
  }
}
