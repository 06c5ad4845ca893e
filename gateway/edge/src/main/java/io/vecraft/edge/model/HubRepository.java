package io.vecraft.edge.model;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;

/**
 * A model of Hugging Face, in the cache that Hugging Face's own clients use:
 *
 * <pre>
 * models--OWNER--NAME/refs/REVISION            the commit
 *                     blobs/ETAG               the content of a file
 *                     snapshots/COMMIT/PATH    a link to it
 *                     .no_exist/COMMIT/PATH    marks a file that the model lacks
 * </pre>
 *
 * <p>What the cache knows is never asked again, so a model needs the network once, and does not
 * change when its repository does. For one thread; other threads and processes may share the cache.
 */
final class HubRepository implements Repository {
  /** A lock of a file does not exclude other threads of its process. */
  private static final Object DOWNLOADS = new Object();

  private final HubSettings settings;
  private final HubClient client;
  private final DownloadProgress progress;
  private final ModelSource source;
  private final Path root;
  private Optional<String> commit;

  HubRepository(
      HubSettings settings, HubClient client, DownloadProgress progress, ModelSource source) {
    this.settings = settings;
    this.client = client;
    this.progress = progress;
    this.source = source;
    this.root = settings.cache().resolve("models--" + source.name().replace("/", "--"));
    this.commit =
        Optional.of(source.revision()).filter(HubRepository::isCommit).or(this::cachedCommit);
  }

  private static boolean isCommit(String text) {
    return text.matches("[0-9a-f]{40}");
  }

  private Optional<String> cachedCommit() {
    try {
      return Optional.of(Files.readString(reference()).strip()).filter(HubRepository::isCommit);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private Path reference() {
    return root.resolve("refs", source.revision());
  }

  @Override
  public Optional<String> commit() {
    return commit;
  }

  @Override
  public Path required(List<String> paths) {
    String names = String.join(" or ", paths);
    Optional<Path> file = paths.stream().flatMap(path -> cached(path).stream()).findFirst();
    if (file.isEmpty() && settings.isOffline()) {
      throw new ModelException(
          "%s is not in the cache %s, and HF_HUB_OFFLINE forbids its download"
              .formatted(names, settings.cache()));
    }
    for (String path : paths) {
      file = file.or(() -> fetch(path));
    }
    return file.orElseThrow(() ->
        new ModelException(
            "%s has no %s for it: check the name, and choose a model with ONNX files such as %s"
                .formatted(settings.endpoint(), names, ModelSource.EXAMPLE)));
  }

  @Override
  public Optional<Path> optional(String path) {
    Optional<Path> known = cached(path);
    if (known.isPresent() || settings.isOffline() || mark(path).filter(Files::exists).isPresent()) {
      return known;
    }
    Optional<Path> fetched = fetch(path);
    if (fetched.isEmpty() && mark(path).isPresent()) {
      try {
        Files.write(withFolder(mark(path).get()), new byte[0]);
      } catch (IOException e) {
        // A cache that is read-only is still usable; the next start asks again.
        return fetched;
      }
    }
    return fetched;
  }

  private Optional<Path> cached(String path) {
    return commit.map(at -> root.resolve("snapshots", at, path)).filter(Files::isRegularFile);
  }

  private Optional<Path> mark(String path) {
    return commit.map(at -> root.resolve(".no_exist", at, path));
  }

  private URI url(String path) {
    return URI.create(
        "%s/%s/resolve/%s/%s"
            .formatted(settings.endpoint(), source.name(), commit.orElse(source.revision()), path));
  }

  private Optional<Path> fetch(String path) {
    try {
      Optional<HubClient.Entry> entry = client.describe(url(path));
      if (entry.isEmpty()) {
        return Optional.empty();
      }
      if (commit.isEmpty()) {
        commit = Optional.of(entry.get().commit());
        Files.writeString(withFolder(reference()), commit.get());
      }
      Path file = withFolder(root.resolve("snapshots", commit.get(), path));
      synchronized (DOWNLOADS) {
        store(path, entry.get(), file);
      }
      return Optional.of(file);
    } catch (IOException e) {
      throw new ModelException(
          "the cache %s cannot be written (%s): HF_HOME names another place"
              .formatted(settings.cache(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ModelException.temporary("the download was interrupted");
    }
  }

  private void store(String path, HubClient.Entry entry, Path file)
      throws IOException, InterruptedException {
    Path blob = withFolder(root.resolve("blobs", entry.etag()));
    Path lock = settings.cache().resolve(".locks", "" + root.getFileName(), entry.etag() + ".lock");
    try (FileChannel channel = FileChannel.open(withFolder(lock), CREATE, WRITE);
        var _ = channel.lock()) {
      if (!Files.exists(blob)) {
        download(path, entry, blob);
      }
      if (Files.isRegularFile(file)) {
        return;
      }
      try {
        Files.createSymbolicLink(file, file.resolveSibling("").relativize(blob));
      } catch (FileAlreadyExistsException e) {
        throw new ModelException(file + " is a broken link: delete it");
      } catch (FileSystemException | UnsupportedOperationException e) {
        // Some mounted file systems have no links.
        Files.move(blob, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private void download(String path, HubClient.Entry entry, Path blob)
      throws IOException, InterruptedException {
    // Python's clients take another kind of lock, so they must not share the partial file.
    Path part = blob.resolveSibling(entry.etag() + ".vecraft.incomplete");
    URI url = url(path);
    String shown = "%s/%s/%s".formatted(settings.endpoint(), source.name(), path);
    try (FileChannel channel = FileChannel.open(part, CREATE, WRITE)) {
      progress.at(shown, channel.size(), entry.bytes());
      client.download(url, part, entry.bytes(), bytes -> progress.at(shown, bytes, entry.bytes()));
      channel.force(true);
    }
    if (!isIntact(part, entry)) {
      Files.delete(part);
      throw ModelException.temporary(url + " arrived damaged and was deleted: try again");
    }
    Files.move(part, blob, StandardCopyOption.ATOMIC_MOVE);
    progress.at(shown, entry.bytes(), entry.bytes());
  }

  /** The tag of a mirror may be no digest; then only the size is compared. */
  @SuppressWarnings("deprecation") // Git names its files by SHA-1.
  private static boolean isIntact(Path file, HubClient.Entry entry) throws IOException {
    boolean ofGit = isCommit(entry.etag());
    if (!ofGit && !entry.etag().matches("[0-9a-f]{64}")) {
      return Files.size(file) == entry.bytes();
    }
    Hasher hasher =
        ofGit
            ? Hashing.sha1().newHasher().putString("blob " + entry.bytes() + "\0", US_ASCII)
            : Hashing.sha256().newHasher();
    Files.copy(file, Funnels.asOutputStream(hasher));
    return hasher.hash().toString().equals(entry.etag());
  }

  private static Path withFolder(Path file) throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    return file;
  }
}
