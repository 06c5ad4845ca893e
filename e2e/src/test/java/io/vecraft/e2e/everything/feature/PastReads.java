package io.vecraft.e2e.everything.feature;

import io.vecraft.e2e.everything.Client;
import io.vecraft.e2e.everything.Feature;
import io.vecraft.e2e.everything.Moment;

/** Reads of earlier moments, which may be refused only outside of the window. */
public final class PastReads implements Feature {
  @Override
  public Moment moment(Moment chosen, Client client) {
    return client.dice().oneIn(4) ? past(client) : chosen;
  }

  static Moment past(Client client) {
    return Moment.at(client.database().clock().past(client.dice()));
  }

  @Override
  public void use(Client client) {
    Records.get(client, Client.IDS, past(client));
  }
}
