package io.vecraft.common.tls;

import java.util.Locale;

/** The role of a process in its cluster, as {@link CertificateRoles} reads it. */
public enum ProcessRole {
  /** A member of a managed etcd, which calls no other process. */
  ETCD,
  JOURNAL,
  STORAGE,
  QUERY,
  GATEWAY,
  CONTROL;

  private static final String PREFIX = "vecraft:role:";

  /** The name in options, registrations and certificates. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** The URI that names the role in a certificate, such as {@code vecraft:role:storage}. */
  public String uri() {
    return PREFIX + text();
  }

  static boolean isRole(String uri) {
    return uri.startsWith(PREFIX);
  }
}
