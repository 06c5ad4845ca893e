package io.vecraft.bench;

import com.google.common.math.Quantiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of engines that take turns in rounds, so that a machine whose speed changes does so
 * for all. An engine whose name does not begin with {@link #OURS} is a peer.
 *
 * @param <R> the result of one turn
 */
public final class Contest<R> {
  public static final String OURS = "vecraft";

  /** Measures one engine once. */
  public interface Turn<R> {
    R of(String engine) throws IOException;
  }

  private final Map<String, List<R>> results = new LinkedHashMap<>();

  /** Runs the rounds. A peer that fails is left out; a failure of Vecraft ends the run. */
  public Contest(Harness harness, String subject, Lineup lineup, List<String> engines, Turn<R> turn)
      throws IOException {
    engines.forEach(engine -> results.put(engine, new ArrayList<>()));
    for (int round = 1; round <= lineup.rounds(); round++) {
      for (String engine : engines()) {
        if (round > lineup.turns(engine)) {
          continue;
        }
        harness.progress("%s, round %d of %d: %s", subject, round, lineup.rounds(), engine);
        Harness.PeerStep step = () -> of(engine).add(turn.of(engine));
        if (engine.startsWith(OURS)) {
          step.run();
        } else if (!harness.withPeer(engine, step)) {
          results.remove(engine);
        }
      }
    }
  }

  /** Those that were not left out. */
  public List<String> engines() {
    return List.copyOf(results.keySet());
  }

  /** The result of each round; none for a peer that was left out. */
  public List<R> of(String engine) {
    return results.getOrDefault(engine, List.of());
  }

  public double least(String engine, ToDoubleFunction<R> figure) {
    return of(engine).stream().mapToDouble(figure).min().orElse(0);
  }

  public double most(String engine, ToDoubleFunction<R> figure) {
    return of(engine).stream().mapToDouble(figure).max().orElse(0);
  }

  /** The largest value over the smallest. */
  public double spread(String engine, ToDoubleFunction<R> figure) {
    return most(engine, figure) / least(engine, figure);
  }

  public double median(String engine, ToDoubleFunction<R> figure) {
    return Quantiles.median().compute(of(engine).stream().mapToDouble(figure).toArray());
  }

  /** The peer with the best median, of those whose figure is a number. */
  public Optional<String> bestPeer(ToDoubleFunction<R> figure, boolean largerWins) {
    return engines().stream()
        .filter(engine -> !engine.startsWith(OURS) && !Double.isNaN(median(engine, figure)))
        .min(Comparator.comparingDouble(peer -> (largerWins ? -1 : 1) * median(peer, figure)));
  }
}
