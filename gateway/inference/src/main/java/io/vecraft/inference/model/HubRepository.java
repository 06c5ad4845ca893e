package io.vecraft.inference.model;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.google.common.hash.Funnels;
import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import com.google.common.net.UrlEscapers;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A model of Hugging Face, in the cache that Hugging Face's own clients use:
 *
 * <pre>
 * models--OWNER--NAME/refs/REVISION            the commit
 *                     blobs/ETAG               the content of a file
 *                     snapshots/COMMIT/PATH    a link to it
 *                     .no_exist/COMMIT/PATH    marks a file that the model lacks
 *                     vecraft/not_found/...    the same as a mirror said it; no other program reads it
 * </pre>
 *
 * <p>What the hub has said is never asked again, so a model needs the network once, and does not
 * change when its repository does. A 404 without the hub's headers may be a proxy's: it counts only
 * while the endpoint behaves as a mirror, and is asked again when there is a network.
 *
 * <p>For one thread; other threads and processes may share the cache.
 */
final class HubRepository implements Repository {
  /** The folder of this program in the cache of a model. */
  static final String PRIVATE = "vecraft";

  private static final Logger LOG = LoggerFactory.getLogger(HubRepository.class);
  private static final String NO_EXIST = ".no_exist";
  private static final String NOT_FOUND = PRIVATE + "/not_found";

  /** How long an answer is awaited that the cache can stand in for. */
  private static final Duration RECHECK_TIMEOUT = Duration.ofSeconds(5);

  /** A lock of a file does not exclude other threads of its process. */
  private static final Object DOWNLOADS = new Object();

  private final HubSettings settings;
  private final HubClient client;
  private final DownloadProgress progress;
  private final ModelSource source;
  private final Path root;

  /** The repository whose tokenizer shows that the endpoint serves files. */
  private final HubRepository witness;

  private final Set<String> unconfirmed = new HashSet<>();
  private Optional<String> commit;

  /** After the first failure no optional file is asked for, as each could take a timeout. */
  private Optional<ModelException> firstFailure = Optional.empty();

  private boolean unanswered;
  private boolean mirror;

  HubRepository(
      HubSettings settings, HubClient client, DownloadProgress progress, ModelSource source) {
    this(settings, client, progress, source, Optional.empty());
  }

  private HubRepository(
      HubSettings settings,
      HubClient client,
      DownloadProgress progress,
      ModelSource source,
      Optional<HubRepository> witness) {
    this.settings = settings;
    this.client = client;
    this.progress = progress;
    this.source = source;
    this.root = root(settings, source);
    this.commit = Optional.of(source.revision()).filter(HubClient::isCommit).or(this::cachedCommit);
    this.witness = witness.orElse(this);
  }

  private static Path root(HubSettings settings, ModelSource source) {
    return settings.cache().resolve("models--" + source.name().replace("/", "--"));
  }

  /** Whether the revision of the source is a commit of which the cache has files. */
  static boolean hasSnapshot(HubSettings settings, ModelSource source) {
    return HubClient.isCommit(source.revision())
        && Files.isDirectory(root(settings, source).resolve("snapshots", source.revision()));
  }

  /** The main branch of another repository of the same endpoint. */
  HubRepository other(String name) {
    var named = new ModelSource(name, Optional.empty(), ModelSource.MAIN);
    return new HubRepository(settings, client, progress, named, Optional.of(this));
  }

  boolean isNamed(String name) {
    return source.name().equals(name);
  }

  private Optional<String> cachedCommit() {
    try {
      return Optional.of(Files.readString(reference()).strip()).filter(HubClient::isCommit);
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private Path reference() {
    return root.resolve("refs", source.revision());
  }

  /**
   * Reads files of one commit. If the commit that the cache has for a branch lacks a required file,
   * all is read again from the branch's present one. The cache gets that only after success.
   */
  <T> T read(Supplier<T> reading) {
    Optional<String> before = commit;
    T result;
    try {
      result = reading.get();
    } catch (ModelException e) {
      if (!e.isMissing() || before.isEmpty() || HubClient.isCommit(source.revision())) {
        throw e;
      }
      commit = Optional.empty();
      firstFailure = Optional.empty();
      unanswered = false;
      unconfirmed.clear();
      result = reading.get();
    }
    if (commit.isPresent() && !commit.equals(before)) {
      remember(reference(), commit.get());
    }
    return result;
  }

  @Override
  public Optional<String> commit() {
    return commit;
  }

  Optional<Path> snapshot() {
    return commit.map(at -> root.resolve("snapshots", at));
  }

  @Override
  public Path required(List<String> paths) {
    String names = String.join(" or ", paths);
    Optional<Path> file = paths.stream().flatMap(path -> cached(path).stream()).findFirst();
    if (file.isEmpty() && settings.isOffline()) {
      throw notCached(names);
    }
    if (file.isPresent() && paths.contains(Safetensors.FILE)) {
      // Another program may have cached weights of the other kind, which give another digest.
      return paths.stream().flatMap(path -> optional(path).stream()).findFirst().orElseThrow();
    }
    for (String path : paths) {
      if (file.isEmpty() && describe(path, settings.stall()) instanceof HubClient.Entry entry) {
        file = Optional.of(fetch(path, entry));
      }
    }
    return file.orElseThrow(() ->
        ModelException.missing(
            ("%s has no %s for it: check the name, HF_ENDPOINT and the proxy, and choose a model"
                    + " with ONNX files or the safetensors of BERT, such as %s")
                .formatted(settings.endpoint(), names, ModelSource.EXAMPLE)));
  }

  private ModelException notCached(String names) {
    return new ModelException(
        "%s is not in the cache %s, and HF_HUB_OFFLINE forbids its download"
            .formatted(names, settings.cache()));
  }

  @Override
  public Optional<Path> optional(String path) {
    Optional<Path> known = cached(path);
    if (known.isPresent() || isMarked(NO_EXIST, path) || unconfirmed.contains(path)) {
      return known;
    }
    if (!settings.isOffline() && firstFailure.isEmpty()) {
      try {
        return ask(path);
      } catch (ModelException e) {
        firstFailure = Optional.of(e);
      }
    }
    unconfirmed.add(path);
    unanswered |= !isMarked(NOT_FOUND, path);
    return Optional.empty();
  }

  private Optional<Path> ask(String path) {
    Duration timeout = isMarked(NOT_FOUND, path) ? RECHECK_TIMEOUT : settings.stall();
    switch (describe(path, timeout)) {
      case HubClient.Entry entry -> {
        mark(NOT_FOUND, path).ifPresent(mark -> mark.toFile().delete());
        return Optional.of(fetch(path, entry));
      }
      case HubClient.NotFound(boolean byHub, Optional<String> lacking) -> {
        if (!byHub) {
          witness.requireMirror(url(path), timeout);
          unconfirmed.add(path);
        }
        commit = commit.or(() -> lacking);
        mark(byHub ? NO_EXIST : NOT_FOUND, path).ifPresent(mark -> remember(mark, ""));
        return Optional.empty();
      }
    }
  }

  /** A mirror serves a file that exists, and answers 404 in the same way for all that do not. */
  private void requireMirror(URI notFound, Duration timeout) {
    mirror =
        mirror
            || (describe("tokenizer.json", timeout) instanceof HubClient.Entry
                && describe("no-such-file", timeout) instanceof HubClient.NotFound other
                && !other.byHub());
    if (!mirror) {
      throw ModelException.temporary(
          notFound
              + " answered 404, but not as Hugging Face does: check HF_ENDPOINT and the proxy");
    }
  }

  /** Whether the endpoint serves this model now, so that its refusals of others are the hub's. */
  boolean isServed() {
    try {
      return describe("tokenizer.json", settings.stall()) instanceof HubClient.Entry;
    } catch (ModelException e) {
      return false;
    }
  }

  @Override
  public Optional<ModelException> failure() {
    return firstFailure.filter(_ -> unanswered);
  }

  @Override
  public boolean isUnconfirmed(String path) {
    return unconfirmed.contains(path);
  }

  /** Fails unless every optional file was answered for; offline, unless this one is known. */
  void requireAnswered(String path) {
    if (failure().isPresent()) {
      throw failure().get();
    }
    if (settings.isOffline() && isUnconfirmed(path) && !isMarked(NOT_FOUND, path)) {
      throw notCached(path);
    }
  }

  private Optional<Path> cached(String path) {
    return snapshot().map(folder -> folder.resolve(path)).filter(Files::isRegularFile);
  }

  private Optional<Path> mark(String kind, String path) {
    return commit.map(at -> root.resolve(kind, at, path));
  }

  private boolean isMarked(String kind, String path) {
    return mark(kind, path).filter(Files::exists).isPresent();
  }

  /** Neither other processes nor a start after a loss of power see a part of the content. */
  private void remember(Path file, String content) {
    try {
      Path part = withFolder(root.resolve(PRIVATE, UUID.randomUUID() + ".incomplete"));
      Files.move(
          Files.writeString(part, content, CREATE, WRITE, SYNC),
          withFolder(file),
          StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      LOG.debug("{} cannot be written, so the next start asks the hub again", file, e);
    }
  }

  private URI url(String path) {
    String escaped =
        Stream.of(path.split("/"))
            .map(UrlEscapers.urlPathSegmentEscaper()::escape)
            .collect(Collectors.joining("/"));
    return URI.create(
        "%s/%s/resolve/%s/%s"
            .formatted(
                settings.endpoint(),
                source.name(),
                commit.orElse(source.revision().replace("/", "%2F")),
                escaped));
  }

  private HubClient.Answer describe(String path, Duration timeout) {
    try {
      return client.describe(url(path), timeout);
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private Path fetch(String path, HubClient.Entry entry) {
    commit = commit.or(() -> Optional.of(entry.commit()));
    try {
      Path file = withFolder(snapshot().orElseThrow().resolve(path));
      synchronized (DOWNLOADS) {
        store(path, entry, file);
      }
      return file;
    } catch (IOException e) {
      throw new ModelException(
          "the cache %s cannot be written (%s): HF_HOME names another place"
              .formatted(settings.cache(), e));
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  private static ModelException interrupted() {
    Thread.currentThread().interrupt();
    return ModelException.temporary("the download was interrupted");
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
      try {
        channel.force(true);
      } catch (IOException e) {
        // No later sync writes these pages, so the download must not be resumed.
        Files.delete(part);
        throw e;
      }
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
    boolean ofGit = HubClient.isCommit(entry.etag());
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
