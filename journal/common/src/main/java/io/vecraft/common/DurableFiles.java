package io.vecraft.common;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Changes of files that survive a loss of power. A name that was created, renamed or deleted does
 * so only once its folder is synced.
 */
public final class DurableFiles {
  /** For a file with a secret. */
  public static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  /**
   * EINVAL, ENOTSUP and ENOSYS of some FUSE and shared-folder mounts; Java has only their texts.
   */
  private static final Pattern NO_FOLDER_SYNC =
      Pattern.compile("(Invalid argument|Operation not supported|Function not implemented).*");

  private static final String DEVICE = "unix:dev";

  private DurableFiles() {}

  /** Creates or replaces a file, which is whole at any moment. For one writer at a time. */
  public static void write(Path file, byte[] content, FileAttribute<?>... attributes)
      throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(temporary);
    try (FileChannel channel = FileChannel.open(temporary, Set.of(CREATE_NEW, WRITE), attributes)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    syncName(file);
  }

  /**
   * Creates a folder and its parents, and syncs all their names in its file system: the process
   * that has created an existing one may not have done so.
   */
  public static Path createDirectories(Path directory) throws IOException {
    Path real = Files.createDirectories(directory).toRealPath();
    Object device = Files.getAttribute(real, DEVICE);
    try {
      for (Path folder = real.getParent();
          folder != null && device.equals(Files.getAttribute(folder, DEVICE));
          folder = folder.getParent()) {
        syncFolder(folder);
      }
    } catch (FileSystemException _) {
      // This process may not open the folder, so it has not created the folders above either.
    }
    return directory;
  }

  /** Syncs the folder in which a name was created, replaced or deleted. */
  public static void syncName(Path file) throws IOException {
    syncFolder(file.toAbsolutePath().resolveSibling(""));
  }

  /**
   * Syncs the names in a folder, if it exists.
   *
   * @return false if its file system cannot sync folders
   */
  public static boolean syncFolder(Path folder) throws IOException {
    try {
      sync(folder);
    } catch (NoSuchFileException _) {
      // Its own name is a matter of the folder above.
    } catch (IOException e) {
      // Any other failure, such as an error of the disk, means that a name may be lost.
      if (!NO_FOLDER_SYNC.matcher(String.valueOf(e.getMessage())).matches()) {
        throw e;
      }
      return false;
    }
    return true;
  }

  /** Syncs a file or a folder, and fails if that is not possible. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, READ)) {
      channel.force(true);
    }
  }
}
