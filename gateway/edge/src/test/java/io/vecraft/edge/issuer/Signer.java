package io.vecraft.edge.issuer;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64URL;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;

/** A pair of keys that signs tokens. In its JSON, a single quote stands for a double one. */
record Signer(String id, String algorithm, KeyPair pair) {
  static Signer of(String id, String algorithm, String kind, int bits) {
    try {
      var generator = KeyPairGenerator.getInstance(kind);
      generator.initialize(bits);
      return new Signer(id, algorithm, generator.generateKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  static Signer ec(String id) {
    return of(id, "ES256", "EC", 256);
  }

  static String part(String json) {
    return Base64URL.encode(json.replace('\'', '"')).toString();
  }

  String sign(String claims) {
    return sign("{'alg':'%s','kid':'%s'}".formatted(algorithm, id), claims);
  }

  String sign(String header, String claims) {
    String content = part(header) + "." + part(claims);
    try {
      return content + "." + signature(content.getBytes(StandardCharsets.US_ASCII));
    } catch (JOSEException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private Base64URL signature(byte[] content) throws JOSEException, GeneralSecurityException {
    var header = new JWSHeader(JWSAlgorithm.parse(algorithm));
    if (pair.getPublic() instanceof RSAPublicKey) {
      return new RSASSASigner(pair.getPrivate()).sign(header, content);
    }
    if (pair.getPrivate() instanceof ECPrivateKey key) {
      return new ECDSASigner(key).sign(header, content);
    }
    Signature signature = Signature.getInstance("Ed25519");
    signature.initSign(pair.getPrivate());
    signature.update(content);
    return Base64URL.encode(signature.sign());
  }

  String jwk() {
    byte[] encoded = pair.getPublic().getEncoded();
    return switch (pair.getPublic()) {
      case RSAPublicKey rsa -> new RSAKey.Builder(rsa).keyID(id).build().toJSONString();
      case ECPublicKey ec -> new ECKey.Builder(Curve.P_256, ec).keyID(id).build().toJSONString();
      default -> {
        byte[] x = Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length);
        yield new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(x))
            .keyID(id)
            .build()
            .toJSONString();
      }
    };
  }

  String pem() {
    return pem("PUBLIC KEY", pair.getPublic().getEncoded());
  }

  static String pem(String label, byte[] bytes) {
    return "-----BEGIN %s-----\r\n%s\r\n-----END %s-----\r\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(bytes), label);
  }
}
