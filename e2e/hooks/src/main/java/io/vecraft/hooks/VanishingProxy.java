package io.vecraft.hooks;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A port on loopback that stands for the name of a server whose machine can vanish. Its connections
 * then stay open and carry nothing, and only a new connection reaches the server.
 */
public final class VanishingProxy implements AutoCloseable {
  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Link> links = new CopyOnWriteArrayList<>();
  private volatile int target;

  /** Forwards to a port on loopback. */
  public VanishingProxy(int target) throws IOException {
    this.target = target;
    Thread.ofVirtual().start(this::accept);
  }

  /** The port for clients. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Forwards new connections to another port; the open ones stay as they are. */
  public void forwardTo(int port) {
    target = port;
  }

  /** From now on, the open connections drop all bytes and hide that their other end has closed. */
  public void vanish() {
    links.forEach(link -> link.silent = true);
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        link(listener.accept());
      } catch (IOException _) {
        // The proxy is closed, or the server has refused one connection.
      }
    }
  }

  private void link(Socket client) throws IOException {
    try {
      var link = new Link(client, new Socket(InetAddress.getLoopbackAddress(), target));
      links.add(link);
      Thread.ofVirtual().start(() -> link.copy(link.client, link.server));
      Thread.ofVirtual().start(() -> link.copy(link.server, link.client));
    } catch (IOException e) {
      client.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    links.forEach(Link::close);
  }

  private static final class Link {
    private final Socket client;
    private final Socket server;
    private volatile boolean silent;

    Link(Socket client, Socket server) {
      this.client = client;
      this.server = server;
    }

    void copy(Socket from, Socket to) {
      byte[] buffer = new byte[1 << 14];
      try {
        to.setTcpNoDelay(true);
        int count;
        while ((count = from.getInputStream().read(buffer)) >= 0 && !silent) {
          to.getOutputStream().write(buffer, 0, count);
        }
      } catch (IOException _) {
        // A reset ends the connection as a close does.
      }
      if (!silent) {
        close();
      }
    }

    void close() {
      try (client;
          server) {
        silent = true;
      } catch (IOException _) {
        // Nothing uses them any more.
      }
    }
  }
}
