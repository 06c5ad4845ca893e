package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import io.vecraft.common.Deadline;
import io.vecraft.edge.audit.AuditQuery;
import io.vecraft.edge.audit.AuditScan;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.HeaderNames;
import io.vecraft.edge.identity.Callers;
import io.vecraft.edge.lineage.AuditService;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.edge.service.Services;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The audit log: pages, exports and tails. */
final class AuditRoutes {
  private final AuditService audit;
  private final TailStream streams;
  private final Checks checks;
  private final Callers callers;

  AuditRoutes(Services services, TailStream streams) {
    this.audit = services.lineage().audit();
    this.streams = streams;
    this.checks = services.checks();
    this.callers = services.callers();
  }

  List<Route> routes() {
    return List.of(
        route(
            "/v1/audit",
            Endpoint.QUERY_AUDIT,
            this::query,
            "from",
            "to",
            "limit",
            "cursor",
            "order"),
        route("/v1/audit/tail", Endpoint.TAIL_AUDIT, this::tail, "from", "cursor"));
  }

  private static Route route(
      String path, Endpoint endpoint, Route.Handler.Streaming handler, String... more) {
    List<String> query = Stream.concat(AuditQuery.CONDITIONS.stream(), Stream.of(more)).toList();
    return new Route(GET, path, endpoint, query, handler);
  }

  private HttpResponse query(Exchange x) {
    String accepted = String.join(",", x.headers().getAll(HttpHeaderNames.ACCEPT));
    if (accepted.toLowerCase(Locale.ROOT).contains(TailStream.Form.LINES.type().toString())) {
      return export(x);
    }
    AuditService.Page page = audit.page(x.call(), x::queryText, x.limit(checks));
    Map<String, String> names =
        callers.names(x.call()).of(page.events().stream().flatMap(AuditQuery::principalsIn));
    return Answer.json(200, LineageResponses.AUDIT_PAGE, new LineageResponses.Events(page, names))
        .header(HeaderNames.REQUEST_ID, x.call().requestId())
        .response();
  }

  private HttpResponse export(Exchange x) {
    if (x.queryText("limit").isPresent()) {
      throw Checks.invalid("an export has all events; a page has a limit", "limit");
    }
    var source = new Source(audit.export(x.call(), x::queryText), event -> event.line() + "\n");
    return streams.open(TailStream.Form.LINES, source, x.call(), Optional.empty());
  }

  private HttpResponse tail(Exchange x) {
    Optional<String> last =
        Optional.ofNullable(CallFactory.value(x.headers(), HeaderNames.LAST_EVENT_ID));
    AuditService.Lines lines =
        audit.tail(
            x.call(), name -> name.equals("cursor") && last.isPresent() ? last : x.queryText(name));
    var source =
        new Source(
            lines,
            event -> "id: " + event.cursor() + "\nevent: audit\ndata: " + event.line() + "\n\n");
    return streams.open(TailStream.Form.EVENTS, source, x.call(), TailStream.end(x));
  }

  private record Source(AuditService.Lines lines, Function<AuditScan.Event, String> text)
      implements TailStream.Source {
    @Override
    public String next(Deadline deadline) {
      return lines.next().stream().map(text).collect(Collectors.joining());
    }

    @Override
    public boolean isDone() {
      return lines.isDone();
    }

    @Override
    public void close() {
      lines.close();
    }
  }
}
