package io.vecraft.e2e;

import com.github.luben.zstd.ZstdInputStream;
import io.vecraft.journal.archive.store.DirectoryStore;
import io.vecraft.journal.archive.store.EncryptedStore;
import io.vecraft.journal.archive.store.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Searches every file below some directories for marks, also while servers change them. It knows no
 * format of the product: it decompresses whatever begins like a Zstandard frame, also in a torn
 * file.
 */
public final class MarkSearch {

  private static final byte[] ZSTANDARD = {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD};

  private MarkSearch() {}

  /** The mark of a text. */
  public static byte[] of(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** The mark of a vector, as it is stored. */
  public static byte[] of(float... vector) {
    ByteBuffer bytes =
        ByteBuffer.allocate(vector.length * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    bytes.asFloatBuffer().put(vector);
    return bytes.array();
  }

  /** The files that have any of the marks. */
  public static List<Path> find(List<Path> roots, Collection<byte[]> marks) {
    return roots.stream()
        .flatMap(MarkSearch::files)
        .filter(file -> has(read(file), marks))
        .toList();
  }

  /** The same for the decrypted objects of an archive. */
  public static List<Path> findDecrypted(Path archive, Path keys, Collection<byte[]> marks) {
    var store = new EncryptedStore(new DirectoryStore(archive), Optional.of(keys));
    return files(archive)
        .filter(file -> {
          try {
            return has(store.get(archive.relativize(file).toString()), marks);
          } catch (StoreException e) {
            if (e.kind() != StoreException.Kind.MISSING) {
              throw e;
            }
            return false;
          }
        })
        .toList();
  }

  private static Stream<Path> files(Path path) {
    if (!Files.isDirectory(path)) {
      // Closing a lock file would release the lock of a server in this process.
      return Files.isRegularFile(path) && !path.endsWith("lock") ? Stream.of(path) : Stream.of();
    }
    try (Stream<Path> entries = Files.list(path)) {
      return entries.sorted().toList().stream().flatMap(MarkSearch::files);
    } catch (NoSuchFileException e) {
      return Stream.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      return new byte[0];
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean has(byte[] content, Collection<byte[]> marks) {
    String text = text(content);
    String frame = text(ZSTANDARD);
    boolean found = marks.stream().anyMatch(mark -> text.contains(text(mark)));
    for (int at = text.indexOf(frame); at >= 0 && !found; at = text.indexOf(frame, at + 1)) {
      found = has(decompressed(content, at), marks);
    }
    return found;
  }

  /** One character for each byte, because strings have the fastest search. */
  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static byte[] decompressed(byte[] content, int from) {
    var plain = new ByteArrayOutputStream();
    try (var in =
        new ZstdInputStream(new ByteArrayInputStream(content, from, content.length - from))) {
      in.transferTo(plain);
    } catch (IOException e) {
      // Other bytes follow the last frame.
    }
    return plain.toByteArray();
  }
}
