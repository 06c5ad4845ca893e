package io.vecraft.edge.auth;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.Identity.Kind;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The names of identities. Local ones have neither a colon nor a slash, so the first of these tells
 * a subject of an issuer from a group of one.
 */
public final class IdentityNames {
  private static final Pattern LOCAL =
      Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{M}\\p{N}._@+-]{0,127}");

  /** The issuers {@code u} and {@code cert} would give their subjects the names of others. */
  private static final String ISSUER = "(?!u[:/]|cert[:/])[a-z][a-z0-9-]{0,30}";

  private static final Pattern SUBJECT = Pattern.compile(ISSUER + ":\\P{C}{1,255}");
  private static final Pattern CLAIMED_GROUP = Pattern.compile(ISSUER + "/\\P{C}{1,255}");

  /** A longer name would not fit into a key of the metadata store. */
  private static final int BYTES_MAX = 900;

  private IdentityNames() {}

  public static boolean isSubject(String name) {
    return SUBJECT.matcher(name).matches();
  }

  /** Whether it is {@code ISSUER/NAME}: a group whose members an issuer's claim decides. */
  public static boolean isClaimedGroup(String name) {
    return CLAIMED_GROUP.matcher(name).matches();
  }

  /** The kind as the API spells it. */
  public static String text(Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Checks the name of a new identity.
   *
   * @throws VecraftException {@code invalid_argument} about {@code name}
   */
  public static void check(String name, Kind kind) {
    if (name.getBytes(StandardCharsets.UTF_8).length > BYTES_MAX) {
      throw invalid("a name has at most " + BYTES_MAX + " bytes");
    }
    if (kind == Kind.SUBJECT) {
      if (!isSubject(name)) {
        throw invalid("a subject's name is ISSUER:SUBJECT, such as k8s:shop/api");
      }
    } else if (!LOCAL.matcher(name).matches() && !(kind == Kind.GROUP && isClaimedGroup(name))) {
      throw invalid(
          "a %s's name is 1 to 128 letters, digits or . _ @ + - and begins with a letter or digit%s"
              .formatted(text(kind), kind == Kind.GROUP ? ", or is ISSUER/NAME" : ""));
    } else if (Secret.isId(name)) {
      throw invalid("a name of 16 hexadecimal digits would be taken for a key's id");
    }
  }

  private static VecraftException invalid(String reason) {
    return new VecraftException(ErrorCode.INVALID_ARGUMENT, reason, "name");
  }
}
