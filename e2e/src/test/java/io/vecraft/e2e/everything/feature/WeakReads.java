package io.vecraft.e2e.everything.feature;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Dice;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;
import java.util.List;

/** Reads at the weaker levels, which must be exact for the timestamp that they report. */
public final class WeakReads implements Feature {
  @Override
  public Moment moment(Moment chosen, Client client) {
    return client.dice().nextBoolean() ? weak(client.dice()) : chosen;
  }

  private static Moment weak(Dice dice) {
    return new Moment(dice.one(List.of("eventual", "bounded", "read_your_writes")), 0);
  }

  @Override
  public void use(Client client) {
    Records.get(client, client.ids(100), weak(client.dice()));
  }
}
