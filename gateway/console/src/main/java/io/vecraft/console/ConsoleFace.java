package io.vecraft.console;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import io.vecraft.edge.Face;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the page at {@code /} to browsers, and its files below {@code /console/}. They need no
 * key: the page has no data, and calls the public API with the credential of its user.
 *
 * <p>A file is read when it is first asked for. Safe for concurrent use.
 */
public final class ConsoleFace implements Face {
  private static final String FILES = "/console/";

  /** It reports that the console is on, and whether the page has to ask for a credential. */
  private static final String ABOUT = "about.json";

  private final Map<String, PageFile> loaded = new ConcurrentHashMap<>();

  /** A decorator leaves every other request to the API, also a request of {@code /} for JSON. */
  @Override
  public void addTo(ServerBuilder server, Context context) {
    server.decorator((next, call, request) -> {
      Optional<String> name = fileOf(call.path(), request.headers());
      if (name.isEmpty()) {
        return next.serve(call, request);
      }
      return HttpResponse.of(
          CompletableFuture.supplyAsync(
              () -> answer(name.get(), request.headers(), context), context.blocking()));
    });
  }

  private static Optional<String> fileOf(String path, RequestHeaders headers) {
    if (headers.method() != HttpMethod.GET && headers.method() != HttpMethod.HEAD) {
      return Optional.empty();
    }
    if (path.equals("/")) {
      return HeaderLists.accepts(headers.getAll(HttpHeaderNames.ACCEPT), "text/html")
          ? Optional.of(PageFile.INDEX)
          : Optional.empty();
    }
    return path.startsWith(FILES)
        ? Optional.of(path.substring(FILES.length())).filter(PageFile::isAssetName)
        : Optional.empty();
  }

  private HttpResponse answer(String name, RequestHeaders headers, Context context) {
    // Names without a file are not kept, so callers cannot fill the map.
    PageFile file =
        loaded.computeIfAbsent(
            name, _ -> name.equals(ABOUT) ? about(context) : PageFile.read(name));
    return file == null
        ? HttpResponse.of(
            HttpStatus.NOT_FOUND, MediaType.PLAIN_TEXT_UTF_8, "the console has no such file\n")
        : file.answer(headers);
  }

  private static PageFile about(Context context) {
    String json = "{\"keys_required\":%b}".formatted(context.config().requireKeys());
    return new PageFile(ABOUT, json.getBytes(StandardCharsets.UTF_8));
  }
}
