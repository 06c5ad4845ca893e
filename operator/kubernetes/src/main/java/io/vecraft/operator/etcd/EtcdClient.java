package io.vecraft.operator.etcd;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.grpc.netty.GrpcSslContexts;
import io.vecraft.operator.control.Identity;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;

/** {@link EtcdMembers} through etcd's own API. */
public final class EtcdClient implements EtcdMembers {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Client client;

  private EtcdClient(Client client) {
    this.client = client;
  }

  /** Connects with the first call. */
  public static EtcdMembers connect(List<URI> endpoints, Optional<Identity> identity) {
    ClientBuilder builder =
        Client.builder()
            .endpoints(endpoints)
            .connectTimeout(TIMEOUT)
            .retryMaxDuration(TIMEOUT)
            // etcd ends connections that are pinged while they have no call.
            .keepaliveWithoutCalls(false);
    identity.ifPresent(own -> secure(builder, own));
    return new EtcdClient(builder.build());
  }

  private static void secure(ClientBuilder builder, Identity own) {
    try {
      builder.sslContext(
          GrpcSslContexts.forClient()
              .trustManager(stream(own.authority()))
              .keyManager(stream(own.certificate()), stream(own.key()))
              .build());
    } catch (SSLException e) {
      throw new IllegalArgumentException("the certificate for etcd cannot be used: " + e, e);
    }
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public List<Member> list() {
    return call("the list of members", client.getClusterClient().listMember()).getMembers().stream()
        .map(m -> new Member(m.getId(), m.getName(), m.getPeerURIs(), m.isLearner()))
        .toList();
  }

  @Override
  public void remove(long id) {
    call("the removal of a member", client.getClusterClient().removeMember(id));
  }

  @Override
  public void add(URI peer) {
    call("the addition of a member", client.getClusterClient().addMember(List.of(peer)));
  }

  @Override
  public void addLearner(URI peer) {
    call("the addition of a learner", client.getClusterClient().addMember(List.of(peer), true));
  }

  @Override
  public boolean promote(long id) {
    try {
      call("the promotion of a learner", client.getClusterClient().promoteMember(id));
      return true;
    } catch (IllegalStateException e) {
      if (String.valueOf(e.getMessage()).contains("in sync with leader")) {
        return false;
      }
      throw e;
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private static <T> T call(String what, CompletableFuture<T> answer) {
    try {
      return answer.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw new IllegalStateException(
          "etcd refuses %s: %s"
              .formatted(what, Optional.ofNullable(e.getCause()).orElse(e).getMessage()),
          e);
    } catch (TimeoutException e) {
      answer.cancel(true);
      throw new IllegalStateException(
          "etcd has not answered %s in %d s".formatted(what, TIMEOUT.toSeconds()), e);
    } catch (InterruptedException e) {
      answer.cancel(true);
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted in " + what, e);
    }
  }
}
