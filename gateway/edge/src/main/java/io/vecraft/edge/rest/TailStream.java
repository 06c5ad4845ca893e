package io.vecraft.edge.rest;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import io.grpc.Context;
import io.vecraft.common.Deadline;
import io.vecraft.common.error.VecraftException;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Faults;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.json.JsonOut;
import io.vecraft.edge.response.LineageResponses;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a tail as server-sent events, or an export as lines. One batch is in memory at a time: the
 * next is asked for when the connection has taken the last, and a reader that does not take it
 * within the limit is cut off; it resumes by {@code Last-Event-ID}.
 */
final class TailStream {
  private static final Logger LOG = LoggerFactory.getLogger(TailStream.class);
  private static final long POLL_MS = 500;
  private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Executor threads;
  private final BooleanSupplier closing;
  private final long stallMs;

  /**
   * The form of a stream.
   *
   * @param keepAlive is sent while there is nothing else, and means nothing
   * @param beforeError and {@code afterError} enclose the JSON of an error
   */
  record Form(MediaType type, String keepAlive, String beforeError, String afterError) {
    static final Form EVENTS =
        new Form(MediaType.EVENT_STREAM, ": nothing new\n\n", "event: error\ndata: ", "\n\n");
    static final Form LINES = new Form(MediaType.create("application", "x-ndjson"), "\n", "", "\n");
  }

  /** What is sent. */
  interface Source extends AutoCloseable {
    /** The next text; empty if there is none by the deadline. */
    String next(Deadline deadline);

    default boolean isDone() {
      return false;
    }

    @Override
    void close();
  }

  private record Records(Lineage.Tail tail) implements Source {
    @Override
    public String next(Deadline deadline) {
      return events(tail.next(deadline));
    }

    @Override
    public void close() {
      tail.close();
    }
  }

  /**
   * @param closing whether the server wants to stop
   * @param stallMs how long a reader may leave a batch untaken
   */
  TailStream(Executor threads, BooleanSupplier closing, long stallMs) {
    this.threads = threads;
    this.closing = closing;
    this.stallMs = stallMs;
  }

  /**
   * Takes the tail and closes it in the end.
   *
   * @param end when to stop; never, unless the server does, where there is none
   */
  HttpResponse open(Lineage.Tail tail, Call call, Optional<Deadline> end) {
    return open(Form.EVENTS, new Records(tail), call, end);
  }

  /** Without a timeout of its own a tail has no end. */
  static Optional<Deadline> end(Exchange x) {
    return x.headers().contains(HeaderNames.TIMEOUT_MS)
        ? Optional.of(x.call().deadline())
        : Optional.empty();
  }

  /** The same for any source. */
  HttpResponse open(Form form, Source source, Call call, Optional<Deadline> end) {
    HttpResponseWriter writer = HttpResponse.streaming();
    writer.write(
        ResponseHeaders.builder(200)
            .contentType(form.type())
            .set("cache-control", "no-store")
            // Otherwise nginx would hold events back until its buffer is full.
            .set("x-accel-buffering", "no")
            .set(HeaderNames.REQUEST_ID, call.requestId())
            .build());
    threads.execute(
        Context.current()
            .wrap(() -> {
              try (source) {
                send(form, source, writer, call, end);
              }
            }));
    return writer;
  }

  private void send(
      Form form, Source source, HttpResponseWriter writer, Call call, Optional<Deadline> end) {
    String requestId = call.requestId();
    try {
      long lastSent = System.nanoTime();
      while (writer.isOpen()
          && !source.isDone()
          && !closing.getAsBoolean()
          && !end.map(Deadline::passed).orElse(false)) {
        String text = source.next(poll(end));
        boolean quiet = System.nanoTime() - lastSent > KEEP_ALIVE_NANOS;
        if (text.isEmpty() && !quiet) {
          continue;
        }
        if (!writer.tryWrite(HttpData.ofUtf8(text.isEmpty() ? form.keepAlive() : text))) {
          return;
        }
        writer.whenConsumed().get(stallMs, TimeUnit.MILLISECONDS);
        lastSent = System.nanoTime();
      }
      writer.close();
    } catch (TimeoutException e) {
      LOG.atInfo()
          .addKeyValue("request_id", requestId)
          .log("a tail's reader stalled and was cut off");
      writer.close(e);
    } catch (ExecutionException e) {
      LOG.atDebug().addKeyValue("request_id", requestId).log("a tail's reader has gone");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      writer.close(e);
    } catch (RuntimeException e) {
      VecraftException error = Faults.of(e, false, requestId);
      call.audit().failed(error);
      fail(form, writer, error);
    }
  }

  private static Deadline poll(Optional<Deadline> end) {
    long left = end.map(d -> TimeUnit.NANOSECONDS.toMillis(d.remainingNanos())).orElse(POLL_MS);
    return Deadline.afterMillis(Math.clamp(left, 0, POLL_MS));
  }

  /** The status is long sent: the error is the last event. */
  private static void fail(Form form, HttpResponseWriter writer, VecraftException e) {
    JsonOut out = new JsonOut().object().object("error").text("code", e.code().code());
    out.text("message", e.reason()).endObject().endObject();
    if (writer.tryWrite(HttpData.ofUtf8(form.beforeError() + out.string() + form.afterError()))) {
      writer.close();
    }
  }

  private static String events(List<Lineage.DecidedRecord> records) {
    var text = new StringBuilder(256 * records.size());
    for (Lineage.DecidedRecord record : records) {
      JsonOut out = LineageResponses.TAILED.json(record);
      text.append("id: ").append(Long.toUnsignedString(record.stamp())).append('\n');
      text.append("event: record\ndata: ").append(out.string()).append("\n\n");
    }
    return text.toString();
  }
}
