package io.vecraft.journal.archive.store;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** The keys of a key file, each 32 bytes in Base64 on one line. Immutable. */
public final class ArchiveKeys {

  static final int ID_BYTES = 8;
  private static final int KEY_BYTES = 32;
  private static final int FILE_BYTES_MAX = 1 << 20;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final SequencedMap<String, SecretKey> byId = new LinkedHashMap<>();

  private ArchiveKeys(Path file, String text) {
    int number = 0;
    for (String line : text.lines().map(String::strip).toList()) {
      number++;
      if (line.matches("[A-Za-z0-9+/]{43}=?")) {
        byte[] key = Base64.getDecoder().decode(line);
        byId.putIfAbsent(idOf(key), new SecretKeySpec(key, "Generic"));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        throw unusable(file, "line %d is not %d bytes in Base64".formatted(number, KEY_BYTES));
      }
    }
    if (byId.isEmpty()) {
      throw unusable(file, "it has no key; 'vecraft archive keygen' adds one");
    }
  }

  /** Reads a file with at least one key, or throws a {@link StoreException} that says why not. */
  public static ArchiveKeys read(Path file) {
    return new ArchiveKeys(file, text(file));
  }

  private static String text(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(FILE_BYTES_MAX);
      if (in.read() >= 0) {
        throw unusable(file, "it has more than " + FILE_BYTES_MAX + " bytes");
      }
      return new String(bytes, StandardCharsets.UTF_8).replace("\uFEFF", "");
    } catch (NoSuchFileException e) {
      throw unusable(file, "it is missing");
    } catch (IOException e) {
      throw unusable(file, e.toString());
    }
  }

  /** Puts a new key before those of a file. A new file can be read by its owner alone. */
  public static ArchiveKeys generate(Path name) throws IOException {
    boolean exists = Files.exists(name);
    Path file = exists ? name.toRealPath() : name.toAbsolutePath();
    byte[] key = random(KEY_BYTES);
    String text = Base64.getEncoder().encodeToString(key) + "\n" + (exists ? text(file) : "");
    var keys = new ArchiveKeys(name, text);
    // Neither a crash nor a server that reads it meanwhile may find a part of the keys.
    Path folder = file.resolveSibling("");
    Path written = Files.createTempFile(folder, ".keys", "");
    try (FileChannel directory = FileChannel.open(folder)) {
      Files.writeString(written, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
      if (exists) {
        PosixFileAttributes before = Files.readAttributes(file, PosixFileAttributes.class);
        var after = Files.getFileAttributeView(written, PosixFileAttributeView.class);
        after.setOwner(before.owner());
        after.setGroup(before.group());
        after.setPermissions(before.permissions());
      }
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
      directory.force(true);
    } finally {
      Files.deleteIfExists(written);
    }
    return keys;
  }

  /** In the order of the file. An id reveals nothing of its key. */
  public List<String> ids() {
    return List.copyOf(byId.sequencedKeySet());
  }

  Optional<SecretKey> find(String id) {
    return Optional.ofNullable(byId.get(id));
  }

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  private static String idOf(byte[] key) {
    return Hashing.hmacSha256(key)
        .hashString("vecraft archive key id", StandardCharsets.US_ASCII)
        .toString()
        .substring(0, 2 * ID_BYTES);
  }

  private static StoreException unusable(Path file, String why) {
    return new StoreException(
        StoreException.Kind.UNAVAILABLE,
        "the archive key file %s cannot be used: %s".formatted(file, why));
  }
}
