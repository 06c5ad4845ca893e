package io.vecraft.bench;

import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/** One gRPC connection that sends requests serialised beforehand. */
final class GrpcConnection implements ClosedLoop.Connection {
  private final MethodDescriptor<byte[], byte[]> method;
  private final byte[][] requests;
  private final ManagedChannel channel;
  private byte[] last = {};

  /**
   * @param requests serialised
   */
  GrpcConnection(int port, byte[][] requests) {
    this(port, VectorSearchServiceGrpc.getSearchMethod(), requests);
  }

  /** The same for another method than the native search. */
  GrpcConnection(int port, MethodDescriptor<?, ?> method, byte[][] requests) {
    this.method = method.toBuilder(new Bytes(), new Bytes()).build();
    this.requests = requests;
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor().build();
  }

  @Override
  public void ask(int query) {
    last = ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, requests[query]);
    if (last.length == 0) {
      throw new IllegalStateException("query " + query + " had no results");
    }
  }

  byte[] lastBytes() {
    return last;
  }

  /** The last answer of a native search. */
  SearchResponse lastAnswer() {
    try {
      return SearchResponse.parseFrom(last);
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("not an answer", e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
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
