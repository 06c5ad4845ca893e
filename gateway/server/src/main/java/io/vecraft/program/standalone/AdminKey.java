package io.vecraft.program.standalone;

import io.vecraft.common.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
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

  /** Writes a new key to a file, and returns it. */
  public static String create(Path file) throws IOException {
    String key = random();
    DurableFiles.write(
        file, (key + "\n").getBytes(StandardCharsets.US_ASCII), DurableFiles.OWNER_ONLY);
    return key;
  }
}
