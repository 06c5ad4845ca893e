package io.vecraft.edge.issuer;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Optional;

/**
 * A public key of an issuer.
 *
 * @param id its {@code kid}; a key without one is tried for every token
 * @param algorithm the only one that it may be used with, if the issuer names one
 */
record SigningKey(Optional<String> id, Optional<String> algorithm, PublicKey key) {
  /** None has a shared secret: a gateway can verify tokens, and never make one. */
  static final List<JWSAlgorithm> ALGORITHMS =
      List.of(
          JWSAlgorithm.RS256,
          JWSAlgorithm.RS384,
          JWSAlgorithm.RS512,
          JWSAlgorithm.PS256,
          JWSAlgorithm.PS384,
          JWSAlgorithm.PS512,
          JWSAlgorithm.ES256,
          JWSAlgorithm.ES384,
          JWSAlgorithm.ES512,
          JWSAlgorithm.EdDSA,
          JWSAlgorithm.Ed25519);

  /** Whether a token with this header may have been signed with it. */
  boolean fits(JWSHeader header) {
    JWSAlgorithm used = header.getAlgorithm();
    boolean ofFamily =
        switch (key) {
          case RSAPublicKey _ -> JWSAlgorithm.Family.RSA.contains(used);
          case ECPublicKey _ -> JWSAlgorithm.Family.EC.contains(used);
          case EdECPublicKey _ ->
              used.equals(JWSAlgorithm.EdDSA) || used.equals(JWSAlgorithm.Ed25519);
          default -> false;
        };
    return ofFamily
        && algorithm.map(used.getName()::equals).orElse(true)
        && (id.isEmpty() || header.getKeyID() == null || id.get().equals(header.getKeyID()));
  }

  /** Whether the signature of a token that {@link #fits} was made with it. */
  boolean signed(JWSObject token) {
    byte[] content = token.getSigningInput();
    try {
      return switch (key) {
        case RSAPublicKey rsa ->
            new RSASSAVerifier(rsa).verify(token.getHeader(), content, token.getSignature());
        case ECPublicKey ec ->
            new ECDSAVerifier(ec).verify(token.getHeader(), content, token.getSignature());
        default -> {
          // Nimbus needs a further library for Ed25519, which the JDK has.
          Signature signature = Signature.getInstance("Ed25519");
          signature.initVerify(key);
          signature.update(content);
          yield signature.verify(token.getSignature().decode());
        }
      };
    } catch (JOSEException | GeneralSecurityException e) {
      return false;
    }
  }
}
