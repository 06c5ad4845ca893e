package io.vecraft.bench.driver;

import com.google.common.primitives.Floats;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.vecraft.bench.data.DataSet;
import io.vecraft.proto.api.ScoredVector;
import io.vecraft.proto.api.SearchRequest;
import io.vecraft.proto.api.SearchResponse;
import io.vecraft.proto.api.VectorSearchServiceGrpc;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One gRPC connection that sends serialised requests. It parses an answer only when asked to. */
public final class GrpcConnection implements Connection {
  /** Reads the ids of the hits in an answer. */
  public interface Ids {
    List<String> of(byte[] answer) throws IOException;
  }

  private final MethodDescriptor<byte[], byte[]> method;
  private final List<byte[]> requests;
  private final Ids ids;
  private final ManagedChannel channel;
  private byte[] last = {};

  public GrpcConnection(int port, MethodDescriptor<?, ?> method, List<byte[]> requests, Ids ids) {
    this.method = method.toBuilder(new Unchanged(), new Unchanged()).build();
    this.requests = requests;
    this.ids = ids;
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port).usePlaintext().directExecutor().build();
  }

  /** Prepares native searches, and returns what opens connections that send them. */
  public static Supplier<Connection> searches(int port, float[][] queries, int ef) {
    var search = SearchRequest.newBuilder().setCollection(Requests.NAME).setK(DataSet.K).setEf(ef);
    List<byte[]> requests =
        Stream.of(queries)
            .map(query -> search.clone().addAllVector(Floats.asList(query)).build().toByteArray())
            .toList();
    Ids ids =
        answer ->
            SearchResponse.parseFrom(answer).getResultsList().stream()
                .map(ScoredVector::getId)
                .toList();
    return () -> new GrpcConnection(port, VectorSearchServiceGrpc.getSearchMethod(), requests, ids);
  }

  @Override
  public void ask(int query) {
    byte[] request = requests.get(query % requests.size());
    last = ClientCalls.blockingUnaryCall(channel, method, CallOptions.DEFAULT, request);
    if (last.length == 0) {
      throw new IllegalStateException("query " + query + " had no results");
    }
  }

  @Override
  public List<String> lastIds() {
    try {
      return ids.of(last);
    } catch (IOException e) {
      throw new UncheckedIOException("the answer of a search cannot be parsed", e);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }

  private static final class Unchanged implements MethodDescriptor.Marshaller<byte[]> {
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
