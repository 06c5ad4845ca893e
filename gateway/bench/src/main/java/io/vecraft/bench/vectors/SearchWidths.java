package io.vecraft.bench.vectors;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.DoubleStream;

/** Which numbers of candidates are tried, and which of what was measured is at a recall. */
final class SearchWidths {
  /** Numbers of candidates, each a fifth above the last. */
  static final List<Integer> TRIED =
      DoubleStream.iterate(10, ef -> ef <= 1_200, ef -> ef * 1.2)
          .mapToObj(ef -> (int) Math.round(ef))
          .toList();

  /** The recall at which a sweep ends. */
  static final double ENOUGH = 0.9925;

  static final List<Double> RECALLS = List.of(0.95, 0.99);

  /** One setting and what it gave. Figures that were not measured are 0. */
  record Point(int ef, double recall, double perSecond, double p50, double p95, double p99) {}

  private SearchWidths() {}

  /** Measures one setting after the other, until the recall is enough. */
  static List<Point> sweep(IntFunction<Point> measure) {
    List<Point> points = new ArrayList<>();
    for (int ef : TRIED) {
      points.add(measure.apply(ef));
      if (points.getLast().recall >= ENOUGH) {
        break;
      }
    }
    return points;
  }

  /** The first setting that reaches the recall. */
  static Optional<Point> first(List<Point> points, double recall) {
    return points.stream().filter(point -> point.recall >= recall).findFirst();
  }

  /** Queries a second at a recall, between the settings on both sides of it; 0 if none is. */
  static double perSecondAt(List<Point> points, double recall) {
    double best = 0;
    for (int i = 0; i < points.size(); i++) {
      Point high = points.get(i);
      Point low = points.get(Math.max(0, i - 1));
      if (high.recall >= recall) {
        best = Math.max(best, high.perSecond);
        if (low.recall < recall) {
          double part = (recall - low.recall) / (high.recall - low.recall);
          best = Math.max(best, low.perSecond * Math.pow(high.perSecond / low.perSecond, part));
        }
      }
    }
    return best;
  }
}
