package io.vecraft.edge.issuer;

import com.google.common.primitives.Bytes;
import com.nimbusds.jose.Algorithm;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads public keys: a JSON Web Key Set, one such key, or PEM keys and certificates. */
final class KeyTexts {
  private static final int KEYS_MAX = 100;
  private static final int RSA_BITS_MIN = 2048;
  private static final Pattern PEM =
      Pattern.compile("-----BEGIN ([A-Z ]+)-----([A-Za-z0-9+/=\\s]*+)-----END \\1-----");

  /** Precedes the 32 bytes of an Ed25519 key in its X.509 form (RFC 8410). */
  private static final byte[] ED25519_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

  private KeyTexts() {}

  /**
   * The keys for signatures in a text. A set without any key is valid: it ends all tokens.
   *
   * @throws IllegalArgumentException with a reason that quotes nothing of the text
   */
  static List<SigningKey> parse(String text) {
    try {
      List<SigningKey> keys = text.stripLeading().startsWith("{") ? ofJson(text) : ofPem(text);
      if (keys.size() > KEYS_MAX) {
        throw new IllegalArgumentException(
            "it has %d keys, at most %d are allowed".formatted(keys.size(), KEYS_MAX));
      }
      return keys;
    } catch (ParseException | JOSEException | GeneralSecurityException e) {
      throw notKeys();
    }
  }

  private static List<SigningKey> ofJson(String text)
      throws ParseException, JOSEException, GeneralSecurityException {
    Map<String, Object> json = JSONObjectUtils.parse(text);
    if (json.containsKey("jwks_uri")) {
      throw new IllegalArgumentException(
          "it is the provider's configuration; the keys are at the URL in its field jwks_uri");
    }
    List<JWK> all =
        json.containsKey("keys") ? JWKSet.parse(json).getKeys() : List.of(JWK.parse(json));
    var keys = new ArrayList<SigningKey>();
    for (JWK jwk : all) {
      if (jwk.isPrivate()) {
        throw secret();
      }
      boolean verifies =
          (jwk.getKeyUse() == null || jwk.getKeyUse().equals(KeyUse.SIGNATURE))
              && (jwk.getKeyOperations() == null
                  || jwk.getKeyOperations().contains(KeyOperation.VERIFY));
      Optional<PublicKey> key = publicKey(jwk).filter(KeyTexts::isStrong);
      if (verifies && key.isPresent()) {
        keys.add(
            new SigningKey(
                Optional.ofNullable(jwk.getKeyID()),
                Optional.ofNullable(jwk.getAlgorithm()).map(Algorithm::getName),
                key.get()));
      }
    }
    if (keys.isEmpty() && !all.isEmpty()) {
      throw unusable();
    }
    return List.copyOf(keys);
  }

  private static Optional<PublicKey> publicKey(JWK jwk)
      throws JOSEException, GeneralSecurityException {
    return switch (jwk) {
      case RSAKey rsa -> Optional.of(rsa.toPublicKey());
      case ECKey ec when !ec.getCurve().equals(Curve.SECP256K1) -> Optional.of(ec.toPublicKey());
      case OctetKeyPair pair when pair.getCurve().equals(Curve.Ed25519) ->
          Optional.of(ofEncoded(Bytes.concat(ED25519_PREFIX, pair.getDecodedX())));
      default -> Optional.empty();
    };
  }

  private static List<SigningKey> ofPem(String text) throws GeneralSecurityException {
    if (text.contains("PRIVATE KEY-----")) {
      throw secret();
    }
    var keys = new ArrayList<SigningKey>();
    Matcher block = PEM.matcher(text);
    while (block.find()) {
      byte[] bytes = Base64.getMimeDecoder().decode(block.group(2));
      PublicKey key =
          switch (block.group(1)) {
            case "PUBLIC KEY" -> ofEncoded(bytes);
            case "CERTIFICATE" ->
                CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(bytes))
                    .getPublicKey();
            default -> throw notKeys();
          };
      if (!isStrong(key)) {
        throw unusable();
      }
      keys.add(new SigningKey(Optional.empty(), Optional.empty(), key));
    }
    if (keys.isEmpty()) {
      throw notKeys();
    }
    return List.copyOf(keys);
  }

  private static PublicKey ofEncoded(byte[] x509) throws GeneralSecurityException {
    for (String kind : List.of("RSA", "EC", "Ed25519")) {
      try {
        return KeyFactory.getInstance(kind).generatePublic(new X509EncodedKeySpec(x509));
      } catch (InvalidKeySpecException ofAnotherKind) {
        // The JDK has no factory that reads the kind from the bytes.
      }
    }
    throw unusable();
  }

  private static boolean isStrong(PublicKey key) {
    return !(key instanceof RSAPublicKey rsa) || rsa.getModulus().bitLength() >= RSA_BITS_MIN;
  }

  private static IllegalArgumentException notKeys() {
    return new IllegalArgumentException(
        "a JSON Web Key Set is needed, or PEM with BEGIN PUBLIC KEY or BEGIN CERTIFICATE");
  }

  private static IllegalArgumentException unusable() {
    return new IllegalArgumentException(
        "a key for signatures is needed: RSA of " + RSA_BITS_MIN + " bits or more, EC or Ed25519");
  }

  private static IllegalArgumentException secret() {
    return new IllegalArgumentException(
        "it has a private or a shared key; give the gateway the public key only");
  }
}
