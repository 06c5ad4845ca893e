package io.vecraft.journal.log.raft;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.none;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.agent.builder.AgentBuilder.RedefinitionStrategy;
import net.bytebuddy.agent.builder.ResettableClassFileTransformer;
import net.bytebuddy.asm.Advice;

/**
 * Directories that can lose power. Ratis opens its files itself, so this watches every sync of the
 * process, in the JDK's file channel.
 */
final class PowerDisks implements AutoCloseable {
  /** The JDK's classes cannot see those of a test, but they can see a system property. */
  private static final String LISTENER = "vecraft.sync.listener";

  private final List<PowerDisk> disks = new CopyOnWriteArrayList<>();
  private final ResettableClassFileTransformer transformer;
  private final Random random;
  private List<PowerDisk> victims = List.of();
  private int syncsLeft;

  PowerDisks(Random random) {
    this.random = random;
    System.getProperties().put(LISTENER, (BiConsumer<FileChannel, String>) this::beforeSync);
    transformer =
        new AgentBuilder.Default()
            .disableClassFormatChanges()
            .with(RedefinitionStrategy.RETRANSFORMATION)
            .ignore(none())
            .type(named("sun.nio.ch.FileChannelImpl"))
            .transform((type, _, _, _, _) -> type.visit(Advice.to(Sync.class).on(named("force"))))
            .installOn(ByteBuddyAgent.install());
  }

  /** A disk on which all that the directory holds now is durable. */
  PowerDisk add(Path directory) throws IOException {
    var disk = new PowerDisk(directory);
    disks.add(disk);
    return disk;
  }

  /** These disks lose power together, in place of the sync of one of them that follows so many. */
  synchronized void cutAfter(int syncs, List<PowerDisk> chosen) {
    syncsLeft = syncs;
    victims = chosen;
  }

  private void beforeSync(FileChannel channel, String path) {
    for (PowerDisk disk : disks) {
      if (path != null && disk.holds(Path.of(path))) {
        try {
          sync(disk, channel, Path.of(path));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    }
  }

  private synchronized void sync(PowerDisk disk, FileChannel channel, Path path)
      throws IOException {
    if (victims.contains(disk) && syncsLeft-- == 0) {
      for (PowerDisk victim : victims) {
        victim.cut(random);
      }
    }
    if (disk.isOn()) {
      disk.sync(channel, path);
    } else if (!Thread.currentThread().getName().contains("StateMachineUpdater")) {
      // So the node promises nothing more. Ratis cannot close while its applying thread fails.
      throw new IOException("the power is off");
    }
  }

  @Override
  public void close() {
    transformer.reset(ByteBuddyAgent.getInstrumentation(), RedefinitionStrategy.RETRANSFORMATION);
    System.getProperties().remove(LISTENER);
    disks.forEach(PowerDisk::release);
  }

  private static final class Sync {
    @Advice.OnMethodEnter
    @SuppressWarnings("unchecked")
    static void enter(@Advice.This FileChannel channel, @Advice.FieldValue("path") String path)
        throws IOException {
      try {
        ((BiConsumer<FileChannel, String>) System.getProperties().get(LISTENER))
            .accept(channel, path);
      } catch (UncheckedIOException e) {
        throw e.getCause();
      }
    }
  }
}
