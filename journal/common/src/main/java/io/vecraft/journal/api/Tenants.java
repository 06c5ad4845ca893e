package io.vecraft.journal.api;

import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.proto.journal.CollectionDefinition;
import java.util.Optional;

/**
 * The names of tenants, and the ids under which their records are stored.
 *
 * <p>In a collection with tenancy the journal and the shards know a record as {@code TENANT/ID}. A
 * name has no slash, so the first one ends it, and the client's id may have more. This is part of
 * the format on disk.
 */
public final class Tenants {
  /** Names the tenant of a request, in REST and in the metadata of gRPC. */
  public static final String HEADER = "X-Tenant";

  public static final int CHARS_MAX = 128;

  /** What a name must be, for messages. */
  public static final String RULE =
      "a tenant is 1 to " + CHARS_MAX + " of A-Z a-z 0-9 . _ : - and neither . nor ..";

  public static final char SEPARATOR = '/';

  private Tenants() {}

  /** Whether a text is a name. One or two dots are none, because a URL cannot carry them. */
  public static boolean isName(String text) {
    if (text.isEmpty() || text.length() > CHARS_MAX || text.equals(".") || text.equals("..")) {
      return false;
    }
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!(c < 0x80 && Character.isLetterOrDigit(c)) && "._:-".indexOf(c) < 0) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns a valid name.
   *
   * @throws VecraftException {@code invalid_argument} about {@code field}
   */
  public static String check(String name, String field) {
    if (!isName(name)) {
      throw new VecraftException(ErrorCode.INVALID_ARGUMENT, RULE, field);
    }
    return name;
  }

  /** The id under which a record is stored; without a tenant it is the client's. */
  public static String storedId(Optional<String> tenant, String id) {
    return tenant.isEmpty() ? id : tenant.get() + SEPARATOR + id;
  }

  /** The tenant of a stored id of a collection with tenancy. */
  public static String tenantOf(String storedId) {
    return storedId.substring(0, Math.max(0, storedId.indexOf(SEPARATOR)));
  }

  /** The client's id in a stored id of a collection with tenancy. */
  public static String idOf(String storedId) {
    return storedId.substring(storedId.indexOf(SEPARATOR) + 1);
  }

  /** Whether a request for records names a tenant exactly if their collection has tenancy. */
  public static boolean fits(Optional<String> tenant, CollectionDefinition collection) {
    return tenant.isPresent() == collection.getTenancy();
  }

  /**
   * Refuses a request that does not {@linkplain #fits fit}. A tenant is never ignored, because its
   * caller would take shared records for separate ones.
   *
   * @param name of the collection as the request has it
   * @throws VecraftException {@code tenant_required} or {@code invalid_header}
   */
  public static void requireFit(
      Optional<String> tenant, String name, CollectionDefinition collection) {
    if (fits(tenant, collection)) {
      return;
    }
    if (tenant.isEmpty()) {
      throw new VecraftException(
          ErrorCode.TENANT_REQUIRED,
          "collection %s has tenancy: name the tenant in the header %s".formatted(name, HEADER),
          HEADER);
    }
    throw new VecraftException(
        ErrorCode.INVALID_HEADER,
        "the request is for tenant %s, but collection %s was created without tenancy"
            .formatted(tenant.get(), name),
        HEADER);
  }
}
