package io.vecraft.edge.auth;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** One kind of operation. Every row of {@link Endpoint} names one, and a {@link Role} has some. */
public enum Permission {
  RECORDS_READ,
  RECORDS_WRITE,
  RECORDS_DELETE,
  RECORDS_ERASE,
  RECORDS_HISTORY,
  COLLECTION_READ,
  COLLECTION_MANAGE,
  JOURNAL_READ,
  CLUSTER_READ,
  CLUSTER_MANAGE,
  ACCESS_READ,
  ACCESS_MANAGE,
  AUDIT_READ;

  private final String text = name().toLowerCase(Locale.ROOT).replace('_', '.');

  /** The permission with that name, such as {@code records.read}. */
  public static Optional<Permission> of(String text) {
    return Arrays.stream(values()).filter(p -> p.text.equals(text)).findFirst();
  }

  /** The name in roles and messages. */
  public String text() {
    return text;
  }

  /** Whether a grant with a pattern gives it; the others concern the whole cluster. */
  public boolean isOnCollections() {
    return isOnTenants() || this == COLLECTION_MANAGE;
  }

  /** Whether a grant that is limited to a tenant gives it. */
  boolean isOnTenants() {
    return switch (this) {
      case RECORDS_READ,
          RECORDS_WRITE,
          RECORDS_DELETE,
          RECORDS_ERASE,
          RECORDS_HISTORY,
          COLLECTION_READ ->
          true;
      default -> false;
    };
  }

  /** Whether calls that need it may change something. */
  public boolean writes() {
    return switch (this) {
      case RECORDS_WRITE,
          RECORDS_DELETE,
          RECORDS_ERASE,
          COLLECTION_MANAGE,
          CLUSTER_MANAGE,
          ACCESS_MANAGE ->
          true;
      default -> false;
    };
  }
}
