package io.vecraft.program.standalone;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first key of a server that requires keys: 256 random bits in a file that only its owner can
 * read. It is made once; other keys are made with it. Never logged.
 */
public final class AdminKey {
  private static final Logger LOG = LoggerFactory.getLogger(AdminKey.class);
  private static final int KEY_BYTES = 32;

  private AdminKey() {}

  /** Creates the key unless the file exists. */
  static void createIfAbsent(Path file) {
    try {
      if (!Files.exists(file)) {
        create(file);
        LOG.info("the admin key is in {}", file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("the admin key in " + file + " cannot be created", e);
    }
  }

  /** A new key. */
  static String random() {
    byte[] random = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(random);
    return "vk_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
  }

  /** Writes a new key to a file that does not exist, and returns it. */
  public static String create(Path file) throws IOException {
    String key = random();
    FileAttribute<?> ownerOnly =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    try (FileChannel channel =
        FileChannel.open(
            file, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), ownerOnly)) {
      channel.write(StandardCharsets.US_ASCII.encode(key + "\n"));
      channel.force(true);
    }
    return key;
  }
}
