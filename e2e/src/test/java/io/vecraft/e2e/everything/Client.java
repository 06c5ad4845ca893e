package io.vecraft.e2e.everything;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.fail;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.vecraft.e2e.everything.model.Change;
import io.vecraft.e2e.everything.model.Read;
import io.vecraft.e2e.everything.model.Table;
import io.vecraft.e2e.everything.model.View;
import io.vecraft.e2e.everything.model.Write;
import io.vecraft.e2e.http.Rest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One client of the database. It draws what features need for their requests, sends these, and
 * leaves the answers in the ledger. For one thread.
 */
public final class Client {
  /** The ids of records. Low positions are drawn often, so that clients meet there. */
  public static final List<String> IDS =
      Stream.concat(
              Stream.of("1", "a", "a/1", "a0/1", "/", "\u00e9", "x".repeat(512)),
              IntStream.range(0, 250).mapToObj(n -> "r" + n))
          .toList();

  private static final int IDS_OF_SMALL_TENANT = 4;

  /** The codes that a write may end with. The model decides whether one was right. */
  private static final Set<String> ERROR_CODES =
      Set.of("", "conflict", "record_not_found", "collection_not_found", "request_id_reused");

  private final Database database;
  private final Dice dice;
  private String feature = "Run";
  private String name = "";
  private String tenant = "";
  private Optional<Sent> lastWrite = Optional.empty();

  /** A write that can be sent again. */
  private record Sent(String route, String body, long began, int pauses, Write write) {}

  Client(Database database, Dice dice) {
    this.database = database;
    this.dice = dice;
  }

  public Database database() {
    return database;
  }

  public Dice dice() {
    return dice;
  }

  /** The collection or alias that its requests go to. */
  public String name() {
    return name;
  }

  /** The tenant of its requests; empty without tenancy. */
  public String tenant() {
    return tenant;
  }

  /** Uses a feature once, with a random name and tenant. */
  void use(Feature used) {
    feature = used.name();
    at(
        anyName(),
        dice.one(database.tenants()),
        () -> {
          used.use(this);
          return used;
        });
  }

  /** Sends requests outside of {@link Feature#use}, and returns their result. */
  public <T> T at(String newName, String newTenant, Supplier<T> requests) {
    aim(newName, newTenant);
    return database.use(requests);
  }

  public void aim(String newName, String newTenant) {
    name = newName;
    tenant = newTenant;
  }

  /** The name of a collection or an alias. */
  public String anyName() {
    Set<String> names = new TreeSet<>(Database.COLLECTIONS);
    names.addAll(database.names().present().keySet());
    return dice.one(List.copyOf(names));
  }

  public String id() {
    boolean small = !tenant.isEmpty() && tenant.equals(database.tenants().getFirst());
    int ids = small ? IDS_OF_SMALL_TENANT : IDS.size();
    return IDS.get(dice.nextBoolean() ? dice.skewed(ids) : dice.nextInt(ids));
  }

  /** Different ids, at least one. */
  public List<String> ids(int most) {
    return Stream.generate(this::id).limit(1 + dice.skewed(most)).distinct().toList();
  }

  /** A record with the parts of all features. */
  public ObjectNode record(String id) {
    ObjectNode record = Rest.object().put("id", id);
    record.putObject("metadata");
    record.putObject("vectors");
    database.features().forEach(each -> each.fill(record, this));
    return record;
  }

  /** A change of a record, as all features make it. */
  public Change change(String kind, String id) {
    var change =
        new Change(
            kind, name, kind.equals(Change.DELETE) ? Rest.object().put("id", id) : record(id));
    database.features().forEach(each -> each.amend(change, this));
    return change;
  }

  /** One of the filters of all features. */
  public Filter filter() {
    return dice.one(
        database.features().stream().flatMap(each -> each.filters(this).stream()).toList());
  }

  /** Half of the time no filter, else one or a combination of two. */
  public Filter maybeFilter() {
    return switch (dice.nextInt(10)) {
      case 0 -> filter().and(filter().not());
      case 1 -> filter().or(filter());
      case 2, 3, 4 -> filter();
      default -> Filter.NONE;
    };
  }

  /** The path of a route of its collection. */
  public String path(String route) {
    return "/collections/" + name + route;
  }

  /** Sends changes of records with given ids. */
  public Write write(String path, ObjectNode body, List<Change> changes) {
    return write("POST " + path, body.toString(), changes, Optional.empty());
  }

  /**
   * Sends a change of all records that match.
   *
   * @param route the method and the path
   */
  public void writeMatching(String route, String body, Change change, Filter filter) {
    write(route, body, List.of(change), Optional.of(filter.matches()));
  }

  private Write write(
      String route, String body, List<Change> changes, Optional<Predicate<JsonNode>> filter) {
    long floor = database.clock().newest();
    var unanswered =
        new Write(
            feature,
            database.api().newRequestId(),
            tenant,
            changes,
            filter,
            floor,
            Map.of(),
            new Rest.Reply(0, Rest.object(), ""));
    return send(new Sent(route, body, database.names().now(), database.pauses(), unanswered));
  }

  /** Sends the last write again under its request id; returns the first and the second answer. */
  public Optional<List<Write>> repeatLastWrite() {
    return session().map(sent -> List.of(sent.write(), send(sent)));
  }

  private Optional<Sent> session() {
    return lastWrite.filter(sent -> sent.pauses() == database.pauses());
  }

  private Write send(Sent sent) {
    Write asked = sent.write();
    var headers = Map.of("X-Tenant", asked.tenant(), "X-Request-Id", asked.requestId());
    String[] route = sent.route().split(" ");
    Rest.Reply reply = database.api().send(route[0], route[1], headers, sent.body());
    Set<String> names = asked.changes().stream().map(Change::name).collect(toSet());
    Write write =
        asked.answered(
            Maps.toMap(names, each -> database.names().since(sent.began(), each)), reply);
    if (!ERROR_CODES.contains(reply.code())) {
      fail("unexpected answer of %s", write);
    }
    database.ledger().add(write);
    database.clock().acknowledged(reply.body().path("hlc").asLong());
    lastWrite =
        Optional.of(new Sent(sent.route(), sent.body(), sent.began(), sent.pauses(), write));
    return write;
  }

  /** The moment of a read, as all features choose it. */
  public Moment moment() {
    Moment moment = Moment.STRONG;
    for (Feature each : database.features()) {
      moment = each.moment(moment, this);
    }
    return moment;
  }

  /** Posts a read of a random moment. The check runs later, when the model knows that moment. */
  public void read(String route, ObjectNode body, BiConsumer<JsonNode, View> check) {
    read(route, body, moment(), check);
  }

  /**
   * Reads, and follows the cursors of an answer in pages.
   *
   * @param route begins with {@code GET } if it has no body
   * @return the answer with the lists of all pages; empty if it was rightly refused
   */
  public Optional<JsonNode> read(
      String route, ObjectNode body, Moment moment, BiConsumer<JsonNode, View> check) {
    var reading = new Reading(this, route, moment, session().map(sent -> sent.write().reply()));
    Optional<JsonNode> answer = reading.send(body);
    List<Table> tables = reading.tables().stream().flatMap(Optional::stream).toList();
    answer.ifPresent(found ->
        database
            .ledger()
            .add(
                new Read(
                    feature,
                    reading.describe(body),
                    tables,
                    tenant,
                    Moment.of(found).asOf(),
                    found,
                    check)));
    return answer;
  }
}
