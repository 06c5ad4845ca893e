package io.vecraft.journal.log.raft;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;

/**
 * What the journal's own calls on the Raft port share. That port has Ratis's shaded copy of gRPC.
 */
final class ReplicaCalls {
  /** A connection that is silent for so long is pinged; gRPC allows clients nothing shorter. */
  static final long PING_AFTER_S = 10;

  /** Without a reply to the ping, the peer counts as vanished. */
  static final long PING_TIMEOUT_S = 5;

  private ReplicaCalls() {}

  /** A method whose messages are bytes. */
  static MethodDescriptor<byte[], byte[]> method(MethodDescriptor.MethodType type, String name) {
    return MethodDescriptor.newBuilder(new Bytes(), new Bytes())
        .setType(type)
        .setFullMethodName(name)
        .build();
  }

  static NettyChannelBuilder channel(RaftMember to, Optional<RaftTls> tls) throws IOException {
    var builder = NettyChannelBuilder.forAddress(to.host(), to.port());
    return tls.isPresent() ? builder.sslContext(tls.get().client()) : builder.usePlaintext();
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
