package io.vecraft.journal.log.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The network in front of a node, on which that node can vanish without closing a connection. */
final class Relay implements AutoCloseable {
  private final RaftMember node;
  private final ServerSocket server;
  private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();

  /** Connections belong to the machine that they were opened to; null while there is none. */
  private volatile Object machine = new Object();

  Relay(RaftMember node) {
    this.node = node;
    try {
      server = new ServerSocket(0, 50, InetAddress.getByName(node.host()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(this::accept);
  }

  /** The node as others reach it. */
  RaftMember member() {
    return new RaftMember(node.id(), node.host(), server.getLocalPort());
  }

  void vanish() {
    machine = null;
  }

  /** New connections arrive again, and the old ones stay silent. */
  void replace() {
    machine = new Object();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        sockets.add(client);
        Object to = machine;
        if (to != null) {
          connect(client, to);
        }
      }
    } catch (IOException _) {
      // The relay is closed.
    }
  }

  private void connect(Socket client, Object to) throws IOException {
    try {
      var target = new Socket(node.host(), node.port());
      sockets.add(target);
      Thread.ofVirtual().start(() -> forward(client, target, to));
      Thread.ofVirtual().start(() -> forward(target, client, to));
    } catch (IOException _) {
      client.close();
    }
  }

  private void forward(Socket from, Socket to, Object of) {
    var bytes = new byte[16 << 10];
    try {
      to.setTcpNoDelay(true);
      for (int n; (n = from.getInputStream().read(bytes)) >= 0 && machine == of; ) {
        to.getOutputStream().write(bytes, 0, n);
      }
    } catch (IOException _) {
      // It ends like a connection that was closed.
    }
    if (machine == of) {
      close(to);
    }
  }

  private static void close(AutoCloseable socket) {
    try {
      socket.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void close() {
    close(server);
    sockets.forEach(Relay::close);
  }
}
