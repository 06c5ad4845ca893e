package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.COUNT;
import static io.vecraft.edge.response.Formats.ID;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.edge.body.Schemas;
import io.vecraft.edge.search.Evaluation;
import io.vecraft.edge.search.Evaluation.Ranked;
import io.vecraft.edge.search.Evaluation.Variant;

/** The response to an evaluation. */
public final class EvaluationResponse {
  /** Rounded, so that the error of a sum cannot put a mean below a threshold that it equals. */
  private static final Format<Double> NUMBER =
      Format.<Double>of(
              Schemas.of("type", "number"), (out, value) -> out.number(value.doubleValue()))
          .from(value -> Math.round(value * 1e9) / 1e9);

  private static final ResponseTable<Ranked> RANKED =
      new ResponseTable<Ranked>()
          .field("query", COUNT.about("Its position, from 0"), Ranked::query)
          .field("value", NUMBER, Ranked::value)
          .field("ids", list(ID).about("What it has found"), Ranked::ids)
          .field(
              "missed",
              list(ID).about("The best records that it has not found, at most k"),
              Ranked::missed);

  private static final ResponseTable<Variant> VARIANT =
      new ResponseTable<Variant>()
          .field("name", TEXT, Variant::name)
          .field("mean", NUMBER, Variant::mean)
          .field("values", list(NUMBER).about("One for each query"), Variant::values)
          .field("gain", NUMBER.about("The mean difference to the first variant"), Variant::gain)
          .field("margin", NUMBER.about("1.96 standard errors of the gain"), Variant::margin)
          .field(
              "overlap",
              NUMBER.about("The share of its hits that the first variant has too"),
              Variant::overlap)
          .field(
              "median_ms",
              NUMBER.about("Of a search in the server, without embedding its text"),
              Variant::medianMs)
          .field(
              "worst",
              list(RANKED).about("The ten queries with the lowest values"),
              Variant::worst);

  public static final ResponseTable<Found<Evaluation>> TABLE =
      Found.table(
          "EvaluateAnswer",
          new ResponseTable<Evaluation>()
              .field(
                  "metric",
                  TEXT.about(
                      "ndcg with labels; without, overlap if a variant has rankings, otherwise recall"),
                  Evaluation::metric)
              .field(
                  "unknown_ids",
                  COUNT.about("Relevant ids without a visible record"),
                  Evaluation::unknownIds)
              .ifAny(
                  "sample",
                  list(ID).about("Without queries: the records whose vectors were searched for"),
                  Evaluation::sample)
              .field("variants", list(VARIANT), Evaluation::variants));

  private EvaluationResponse() {}
}
