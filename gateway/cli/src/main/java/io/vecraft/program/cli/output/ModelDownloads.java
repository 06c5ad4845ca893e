package io.vecraft.program.cli.output;

import io.vecraft.inference.model.DownloadProgress;
import io.vecraft.inference.model.LocalModels;
import io.vecraft.inference.model.ModelSource;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Downloads a model, and shows the progress of its large files on standard error. */
public final class ModelDownloads implements DownloadProgress {
  private static final long MB = 1_000_000;

  private @Nullable Progress bar;
  private long shown;

  private ModelDownloads() {}

  /** As {@link LocalModels#download}, with the environment of this process. */
  public static Path download(ModelSource model) {
    var display = new ModelDownloads();
    try {
      return LocalModels.download(model, System.getenv(), display);
    } finally {
      display.endBar();
    }
  }

  /** The same for {@link LocalModels#prepare}. */
  public static void prepare(ModelSource model) {
    var display = new ModelDownloads();
    try {
      LocalModels.prepare(model, System.getenv(), display);
    } finally {
      display.endBar();
    }
  }

  @Override
  public void at(String url, long bytes, long total) {
    if (total < MB) {
      return;
    }
    if (bar == null) {
      System.err.println("Downloading " + url + " (" + total / MB + " MB)");
      bar = Progress.onStandardError("MB", OptionalLong.of(total / MB));
      shown = bytes / MB;
      bar.skip(shown);
    }
    bar.add(bytes / MB - shown);
    shown = bytes / MB;
    if (bytes == total) {
      endBar();
    }
  }

  private void endBar() {
    if (bar != null) {
      bar.close();
      bar = null;
    }
  }
}
