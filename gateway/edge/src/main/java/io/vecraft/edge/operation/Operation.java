package io.vecraft.edge.operation;

import io.vecraft.edge.auth.Endpoint;
import io.vecraft.edge.body.Table;
import io.vecraft.edge.response.ResponseTable;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One operation: its route, its documentation, the tables of its bodies and its work. Its row in
 * the table of access has the permission and the gRPC method. Tables are built at their first use,
 * which keeps the start short. It does not change once it is declared.
 */
public final class Operation {
  private final String route;
  private final String id;
  private final String summary;
  private final Endpoint endpoint;
  private Optional<String> grpcMethod;
  private Optional<String> description = Optional.empty();
  private List<String> query = List.of();
  private Optional<Supplier<Table<?>>> request = Optional.empty();
  private boolean needsBody;
  private boolean isRead;
  private Optional<Work> work = Optional.empty();

  /** What an operation does, with all statuses of HTTP and all tables that its replies may have. */
  public record Work(
      List<Integer> statuses,
      Supplier<List<ResponseTable<?>>> tables,
      Function<Arguments, Reply<?>> run) {}

  /** A result with the table that writes it. */
  public record Reply<T>(int status, ResponseTable<T> table, T value) {}

  /**
   * @param route the method and the path
   */
  Operation(String route, Endpoint endpoint, String id, String summary) {
    this.route = route;
    this.isRead = route.startsWith("GET ");
    this.endpoint = endpoint;
    this.id = id;
    this.summary = summary;
    this.grpcMethod = endpoint.grpcMethods().stream().findFirst();
  }

  Operation about(String text) {
    description = Optional.of(text);
    return this;
  }

  /** Chooses another of the endpoint's gRPC methods than the first. */
  Operation asMethod(String name) {
    grpcMethod =
        Optional.of(
            endpoint.grpcMethods().stream()
                .filter(full -> full.endsWith("/" + name))
                .findFirst()
                .orElseThrow());
    return this;
  }

  Operation onlyRest() {
    grpcMethod = Optional.empty();
    return this;
  }

  /** Marks an operation that changes nothing, although its method is not GET. */
  Operation onlyReads() {
    isRead = true;
    return this;
  }

  Operation knows(String... parameters) {
    query = List.of(parameters);
    return this;
  }

  Operation takes(Supplier<Table<?>> body) {
    needsBody = true;
    return mayTake(body);
  }

  Operation mayTake(Supplier<Table<?>> body) {
    request = Optional.of(body);
    return this;
  }

  <T> Operation returns(int status, Supplier<ResponseTable<T>> table, Function<Arguments, T> run) {
    return returnsOneOf(
        List.of(status),
        () -> List.of(table.get()),
        a -> new Reply<>(status, table.get(), run.apply(a)));
  }

  /** Declares work that chooses the status or the table of its reply. */
  Operation returnsOneOf(
      List<Integer> statuses,
      Supplier<List<ResponseTable<?>>> tables,
      Function<Arguments, Reply<?>> run) {
    work = Optional.of(new Work(statuses, tables, run));
    return this;
  }

  public String route() {
    return route;
  }

  public String id() {
    return id;
  }

  public String summary() {
    return summary;
  }

  public Endpoint endpoint() {
    return endpoint;
  }

  public Optional<String> grpcMethod() {
    return grpcMethod;
  }

  public Optional<String> description() {
    return description;
  }

  public List<String> query() {
    return query;
  }

  public Optional<Table<?>> request() {
    return request.map(Supplier::get);
  }

  public boolean isRead() {
    return isRead;
  }

  public boolean needsBody() {
    return needsBody;
  }

  public Work work() {
    return work.orElseThrow();
  }
}
