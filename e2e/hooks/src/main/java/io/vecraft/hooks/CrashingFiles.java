package io.vecraft.hooks;

import io.vecraft.hooks.DiskModel.Node;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The real file system below a directory, on which every operation that changes something is a
 * step. Steps can fail from one of them on, as if the process had died there, and the power can be
 * cut before any of them. {@link DiskModel} says what is left then. Nothing is really synced.
 */
public final class CrashingFiles extends FileSystemProvider {
  private final Path root;
  private final FileSystem real;
  private final FileSystemProvider provider;
  private final Volume volume = new Volume();
  private final DiskModel disk;
  private int steps;
  private int failAt = Integer.MAX_VALUE;
  private Runnable beforeStep = () -> {};
  private volatile Predicate<Path> unreadable = _ -> false;

  /** For a directory that exists. All that it has now is durable. */
  public CrashingFiles(Path directory) throws IOException {
    this.root = directory.toRealPath();
    this.real = root.getFileSystem();
    this.provider = real.provider();
    this.disk = new DiskModel(root);
  }

  /** The directory as a path of this file system. */
  public Path root() {
    return wrap(root);
  }

  /** All steps from that one on, counted from now and from 1, fail. */
  public synchronized void failAt(int step) {
    failAt = steps + step;
  }

  /** Whether a step has failed. */
  public synchronized boolean failed() {
    return steps >= failAt;
  }

  /** Reads of these files fail, as on a bad sector. */
  public void unreadable(Predicate<Path> files) {
    unreadable = files;
  }

  private synchronized void step() throws IOException {
    beforeStep.run();
    if (++steps >= failAt) {
      throw new IOException("the process has died at step " + steps);
    }
  }

  /** What a loss of power leaves now if it takes all that is not synced. */
  public DiskImage synced() {
    return disk.image(_ -> 0);
  }

  /** What a loss of power leaves now, by chance. */
  public DiskImage image(Random random) {
    return disk.image(random::nextInt);
  }

  /**
   * Runs work, and returns what a loss of power leaves before each of its steps and after the last.
   *
   * @param chances images by chance at each step, in addition to that of {@link #synced}
   */
  public List<DiskImage> imagesDuring(Random random, int chances, Runnable work) {
    Set<DiskImage> images = new LinkedHashSet<>();
    Runnable cut =
        () -> {
          images.add(synced());
          for (int i = 0; i < chances; i++) {
            images.add(image(random));
          }
        };
    synchronized (this) {
      beforeStep = cut;
    }
    work.run();
    synchronized (this) {
      beforeStep = () -> {};
      cut.run();
      return List.copyOf(images);
    }
  }

  /** Replaces the content of the directory by an {@link #image}. This object has no further use. */
  public void losePower(Random random) throws IOException {
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.skip(1).sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
    image(random).writeTo(root);
  }

  private Path wrap(Path path) {
    return (Path)
        Proxy.newProxyInstance(
            CrashingFiles.class.getClassLoader(),
            new Class<?>[] {Path.class, Wrapped.class},
            (proxy, method, arguments) -> {
              switch (method.getName()) {
                case "real" -> {
                  return path;
                }
                case "getFileSystem" -> {
                  return volume;
                }
                case "iterator" -> {
                  List<Path> names = new ArrayList<>();
                  path.forEach(name -> names.add(wrap(name)));
                  return names.iterator();
                }
                default -> {
                  return onPath(path, method, arguments);
                }
              }
            });
  }

  private @Nullable Object onPath(Path path, Method method, Object @Nullable [] arguments)
      throws Throwable {
    Object[] unwrapped = arguments == null ? new Object[0] : arguments.clone();
    for (int i = 0; i < unwrapped.length; i++) {
      unwrapped[i] = unwrapped[i] instanceof Wrapped w ? w.real() : unwrapped[i];
    }
    try {
      Object result = method.invoke(path, unwrapped);
      return result instanceof Path p ? wrap(p) : result;
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private interface Wrapped {
    Path real();
  }

  private static Path real(Path path) {
    return path instanceof Wrapped wrapped ? wrapped.real() : path;
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    Path file = real(path);
    boolean creates =
        (options.contains(StandardOpenOption.CREATE)
                || options.contains(StandardOpenOption.CREATE_NEW))
            && !Files.exists(file);
    boolean truncates = options.contains(StandardOpenOption.TRUNCATE_EXISTING);
    if (creates || truncates) {
      step();
    }
    FileChannel channel = provider.newFileChannel(file, options, attributes);
    Node node = creates ? disk.create(file, false) : disk.node(file);
    if (truncates) {
      disk.truncate(node, 0);
    }
    boolean syncs =
        options.contains(StandardOpenOption.SYNC) || options.contains(StandardOpenOption.DSYNC);
    return new Channel(file, node, channel, syncs);
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
      throws IOException {
    return newFileChannel(path, options, attributes);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    DirectoryStream<Path> stream = provider.newDirectoryStream(real(directory), p -> true);
    return new DirectoryStream<>() {
      @Override
      public Iterator<Path> iterator() {
        Iterator<Path> files = stream.iterator();
        return new Iterator<>() {
          @Override
          public boolean hasNext() {
            return files.hasNext();
          }

          @Override
          public Path next() {
            return wrap(files.next());
          }
        };
      }

      @Override
      public void close() throws IOException {
        stream.close();
      }
    };
  }

  @Override
  public void createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
    step();
    provider.createDirectory(real(directory), attributes);
    disk.create(real(directory), true);
  }

  @Override
  public void createLink(Path link, Path existing) throws IOException {
    step();
    provider.createLink(real(link), real(existing));
    disk.link(real(link), real(existing));
  }

  @Override
  public void delete(Path path) throws IOException {
    step();
    provider.delete(real(path));
    disk.delete(real(path));
  }

  @Override
  public void copy(Path source, Path target, CopyOption... options) throws IOException {
    step();
    provider.copy(real(source), real(target), options);
    byte[] content = Files.readAllBytes(real(target));
    disk.write(disk.create(real(target), false), ByteBuffer.wrap(content), 0);
  }

  @Override
  public void move(Path source, Path target, CopyOption... options) throws IOException {
    step();
    provider.move(real(source), real(target), options);
    disk.move(real(source), real(target));
  }

  @Override
  public boolean isSameFile(Path path, Path other) throws IOException {
    return provider.isSameFile(real(path), real(other));
  }

  @Override
  public boolean isHidden(Path path) throws IOException {
    return provider.isHidden(real(path));
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    return provider.getFileStore(real(path));
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    provider.checkAccess(real(path), modes);
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return provider.getFileAttributeView(real(path), type, options);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return provider.readAttributes(real(path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options)
      throws IOException {
    return provider.readAttributes(real(path), names, options);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options)
      throws IOException {
    provider.setAttribute(real(path), name, value, options);
  }

  @Override
  public String getScheme() {
    return "crashing";
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    return volume;
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  /** The file system that paths of this provider belong to. */
  private final class Volume extends FileSystem {
    @Override
    public FileSystemProvider provider() {
      return CrashingFiles.this;
    }

    @Override
    public void close() {}

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public boolean isReadOnly() {
      return false;
    }

    @Override
    public String getSeparator() {
      return real.getSeparator();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
      List<Path> roots = new ArrayList<>();
      real.getRootDirectories().forEach(root -> roots.add(wrap(root)));
      return roots;
    }

    @Override
    public Iterable<FileStore> getFileStores() {
      return real.getFileStores();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
      return real.supportedFileAttributeViews();
    }

    @Override
    public Path getPath(String first, String... more) {
      return wrap(real.getPath(first, more));
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
      PathMatcher matcher = real.getPathMatcher(pattern);
      return path -> matcher.matches(real(path));
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
      return real.getUserPrincipalLookupService();
    }

    @Override
    public WatchService newWatchService() throws IOException {
      return real.newWatchService();
    }
  }

  /** A channel whose writes and forces are steps. */
  private final class Channel extends FileChannel {
    private final Path file;
    private final Node node;
    private final FileChannel channel;
    private final boolean syncsWrites;

    Channel(Path file, Node node, FileChannel channel, boolean syncsWrites) {
      this.file = file;
      this.node = node;
      this.channel = channel;
      this.syncsWrites = syncsWrites;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
      step();
      ByteBuffer bytes = source.slice();
      int count = channel.write(source);
      return wrote(bytes.limit(count), channel.position() - count);
    }

    @Override
    public int write(ByteBuffer source, long position) throws IOException {
      step();
      ByteBuffer bytes = source.slice();
      return wrote(bytes.limit(channel.write(source, position)), position);
    }

    @Override
    public long write(ByteBuffer[] sources, int offset, int length) {
      throw new UnsupportedOperationException();
    }

    private int wrote(ByteBuffer bytes, long position) throws IOException {
      disk.write(node, bytes, position);
      if (syncsWrites) {
        force(false);
      }
      return bytes.limit();
    }

    @Override
    public FileChannel truncate(long size) throws IOException {
      step();
      channel.truncate(size);
      disk.truncate(node, size);
      return this;
    }

    @Override
    public void force(boolean metadata) throws IOException {
      step();
      disk.sync(node);
    }

    @Override
    public long transferFrom(ReadableByteChannel source, long position, long count) {
      throw new UnsupportedOperationException();
    }

    private FileChannel readable() throws IOException {
      if (unreadable.test(file)) {
        throw new IOException("Input/output error");
      }
      return channel;
    }

    @Override
    public int read(ByteBuffer target) throws IOException {
      return readable().read(target);
    }

    @Override
    public long read(ByteBuffer[] targets, int offset, int length) throws IOException {
      return readable().read(targets, offset, length);
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return readable().read(target, position);
    }

    @Override
    public long position() throws IOException {
      return channel.position();
    }

    @Override
    public FileChannel position(long position) throws IOException {
      channel.position(position);
      return this;
    }

    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      return channel.transferTo(position, count, target);
    }

    @Override
    public MappedByteBuffer map(MapMode mode, long position, long size) throws IOException {
      return channel.map(mode, position, size);
    }

    @Override
    public MemorySegment map(MapMode mode, long position, long size, Arena arena)
        throws IOException {
      return channel.map(mode, position, size, arena);
    }

    @Override
    public FileLock lock(long position, long size, boolean shared) throws IOException {
      return channel.lock(position, size, shared);
    }

    @Override
    public FileLock tryLock(long position, long size, boolean shared) throws IOException {
      return channel.tryLock(position, size, shared);
    }

    @Override
    protected void implCloseChannel() throws IOException {
      channel.close();
    }
  }
}
