package io.vecraft.edge.rest;

import static com.linecorp.armeria.common.HttpMethod.GET;

import com.linecorp.armeria.common.HttpResponse;
import io.vecraft.coordinator.lineage.Lineage;
import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.call.CallFactory;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.call.StampText;
import io.vecraft.edge.lineage.Journals;
import java.util.List;
import java.util.Optional;

/** The decided records of the journal as a stream of events. */
record JournalTailRoute(Journals journals, TailStream tails, Checks checks) {
  Route route() {
    return new Route(
        GET,
        "/v1/journal/tail",
        Endpoint.TAIL,
        List.of("collection", "from"),
        (Route.Handler.Streaming) this::tail);
  }

  private HttpResponse tail(Exchange x) {
    Optional<String> collection =
        x.queryText("collection").map(c -> checks.collection(c, "collection"));
    long from = x.queryText("from").map(text -> StampText.before(text, "from")).orElse(0L);
    long after = CallFactory.lastEventId(x.headers()).orElse(from);
    Lineage.Tail tail = journals.tail(x.call(), collection, after);
    return tails.open(tail, x.call(), TailStream.end(x));
  }
}
