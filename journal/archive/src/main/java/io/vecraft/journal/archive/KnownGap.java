package io.vecraft.journal.archive;

import io.vecraft.common.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file with the description of a gap, so that a restart does not resolve its alert. The archive
 * has the truth, so a failure of the file is only logged.
 *
 * @param file empty: nothing is kept
 */
record KnownGap(Optional<Path> file) {
  private static final Logger LOG = LoggerFactory.getLogger(KnownGap.class);

  Optional<String> read() {
    try {
      return file.isPresent() && Files.exists(file.get())
          ? Optional.of(Files.readString(file.get())).filter(text -> !text.isEmpty())
          : Optional.empty();
    } catch (IOException e) {
      LOG.warn("{} cannot be read: {}", file.get(), e.toString());
      return Optional.empty();
    }
  }

  void write(Optional<String> gap) {
    try {
      if (file.isPresent() && gap.isPresent()) {
        if (!gap.equals(read())) {
          DurableFiles.write(file.get(), gap.get().getBytes(StandardCharsets.UTF_8));
        }
      } else if (file.isPresent() && Files.deleteIfExists(file.get())) {
        DurableFiles.syncName(file.get());
      }
    } catch (IOException e) {
      LOG.warn("{} cannot be written: {}", file.get(), e.toString());
    }
  }
}
