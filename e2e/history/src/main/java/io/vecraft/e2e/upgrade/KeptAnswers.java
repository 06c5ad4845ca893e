package io.vecraft.e2e.upgrade;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.e2e.http.Rest;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/**
 * Fills two collections, and keeps the answers to every kind of read, which no upgrade may change.
 * Here JSON is written with single quotes. For one thread.
 */
public final class KeptAnswers {
  /** A collection with texts and named vectors. */
  public static final String ARTICLES = "articles";

  /** A collection with tenants. */
  public static final String CUSTOMERS = "customers";

  private static final String AT = "/v1/collections/";
  private static final String ADMIN = "admin";
  private static final int ARTICLE_RECORDS = 1_200;
  private static final int TENANT_RECORDS = 40;
  private static final List<String> TENANTS = List.of("acme", "globex");

  /** The records below this number are deleted and written again at each check. */
  private static final int REWRITTEN = 12;

  private static final int DIFFERENCES_SHOWN = 20;
  private static final Set<Integer> TEMPORARY = Set.of(429, 503, 504);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  /** Revision 2 of the analysis makes other terms of the last three. */
  private static final List<String> WORDS =
      List.of("red", "shoes", "hat", "running", "warm", "coat", "HTTPError", "wi-fi", "C++");

  /** What describes the call and not the data. */
  private static final Set<String> OF_THE_CALL =
      Set.of("consistency_info", "session_token", "visited", "took_us");

  /**
   * One read a line: the caller, the path, the body. The role of {@code recent} has a filter, and
   * the key of a tenant names the tenant.
   */
  private static final String READS =
      """
      admin articles/search {'vector':[1,2,3,4],'k':3,'exact':false}
      admin articles/search {'vector':[4,0,1,2],'exact':true,'include':['metadata','vector']}
      admin articles/search {'vector':[1,2,3,4],'filters':'year < 1902','score_threshold':0.1}
      admin articles/search {'vector':[1,2,3,4],'exact':true,'offset':3,'k':4,'fields':['year']}
      admin articles/search/batch {'vectors':[[1,2,3,4],[0,1,0,1],[4,0,1,2]],'k':4,'exact':true}
      admin articles/search/batch {'texts':['red hat','wi-fi'],'k':4}
      admin articles/search {'text':'running shoes','facets':['tag'],'highlight':true}
      admin articles/search {'text':'error wifi c','filters':{'title':{'$text':'warm'}}}
      admin articles/search {'text':'red hat','vector':[1,2,3,4],'exact':true}
      admin articles/search {'vector':[1,2],'using':'image','exact':true}
      admin articles/search {'vector':{'indices':[1,9],'values':[1,2]},'using':'terms'}
      admin articles/query {'query':{'rescore':{'from':{'text':'hat'},'nearest':{'using':'tokens','vector':[[1,3]]}}}}
      admin articles/query {'query':{'fuse':[{'text':'coat'},{'nearest':{'id':'r20','exact':true}}],'method':'rrf'}}
      admin articles/query {'query':{'mmr':{'from':{'recommend':{'positive':['r1'],'negative':['r2'],'exact':true}}}}}
      admin articles/query {'queries':[{'order_by':'-year','facets':['tag']},{'query':{'text':'red'},'group_by':'tag'}]}
      admin articles/vectors/get {'ids':['r1','r20','absent'],'include':['metadata','vector']}
      admin articles/vectors/count {}
      admin articles/vectors/count {'filters':{'year':{'$gte':1950},'tag':{'$in':['t1','t2']}}}
      admin articles/vectors/scroll {'filters':'year < 1903','limit':40}
      admin articles/vectors/history {'id':'r20'}
      recent articles/search {'vector':[1,2,3,4],'exact':true}
      recent articles/search/batch {'vectors':[[1,2,3,4],[0,1,0,1]],'exact':true}
      recent articles/search {'text':'red','facets':['year']}
      recent articles/vectors/get {'ids':['r1','r95']}
      recent articles/vectors/count {}
      acme customers/search {'vector':[1,2,3,4]}
      acme customers/search/batch {'vectors':[[1,2,3,4],[0,1,0,1]]}
      acme customers/search {'text':'red shoes','facets':['tag']}
      acme customers/vectors/scroll {'limit':15}
      globex customers/search {'vector':[1,2,3,4]}
      globex customers/vectors/get {'ids':['r1','r20']}
      globex customers/vectors/count {}
      admin customers/tenants {}
      """;

  private final Optional<String> adminKey;
  private final Map<String, String> keys = new HashMap<>();
  private final Map<String, JsonNode> kept = new LinkedHashMap<>();
  private final String keptAt;

  /**
   * Writes the data through a gateway of the release, and keeps its answers.
   *
   * @param replicas of the shards of {@link #ARTICLES}
   */
  public KeptAnswers(URI gateway, Optional<String> adminKey, int replicas) throws IOException {
    this.adminKey = adminKey;
    try (var client = new Client(gateway)) {
      create(client, replicas);
      write(client, ADMIN, ARTICLE_RECORDS);
      for (String tenant : TENANTS) {
        write(client, tenant, TENANT_RECORDS);
      }
      client.send(ADMIN, "PATCH", AT + "articles/vectors/r20", "{'metadata':{'tag':'patched'}}");
      client.send(ADMIN, "DELETE", AT + "articles/vectors/r21", "");
      keptAt = now(client);
      for (String read : READS.lines().toList()) {
        JsonNode answer = read(List.of(client), read, "consistency_level", "strong");
        if (answer.toString().matches(".*\"(results|vectors|ids|tenants)\":\\[].*")) {
          throw new AssertionError(read + " finds nothing: " + answer);
        }
        kept.put(read, answer);
      }
    }
  }

  private void create(Client client, int replicas) {
    String common =
        "'dimension':4,'shards':3,'time_travel_window_s':86400,'text_fields':{'title':{}}";
    client.send(
        ADMIN,
        "PUT",
        AT + ARTICLES,
        """
        {%s,'replicas':%d,'indexes':{'year':'integer'},'vectors':{'image':{'dimension':2,'metric':'l1'},
         'terms':{'kind':'sparse','weighting':'idf'},'tokens':{'kind':'multi','dimension':2}}}
        """
            .formatted(common, replicas));
    client.send(ADMIN, "PUT", AT + CUSTOMERS, "{" + common + ",'tenancy':true}");
    String role = "{'permissions':['records.read'],'read_filter':{'year':{'$gte':1990}}}";
    client.send(ADMIN, "PUT", "/v1/roles/recent", role);
    createKey(client, "recent", "'recent:articles'");
    for (String tenant : TENANTS) {
      createKey(client, tenant, "'read:customers/%s','write:customers/%1$s'".formatted(tenant));
    }
  }

  private void createKey(Client client, String name, String grants) {
    String body = "{'name':'%s','grants':[%s]}".formatted(name, grants);
    keys.put(name, client.send(ADMIN, "POST", "/v1/keys", body).required("key").asText());
  }

  private static String records(String caller) {
    return AT + (caller.equals(ADMIN) ? ARTICLES : CUSTOMERS) + "/vectors";
  }

  private static void write(Client client, String caller, int count) {
    for (int first = 0; first < count; first += 500) {
      String body =
          IntStream.range(first, Math.min(first + 500, count))
              .mapToObj(n -> record(caller, n))
              .collect(Collectors.joining(",", "{'vectors':[", "]}"));
      client.send(caller, "POST", records(caller), body);
    }
  }

  /** A record depends only on its writer and number, so writing it again changes no answer. */
  private static String record(String caller, int n) {
    var random = new Random(new Random(caller.hashCode() + 7919L * n).nextLong());
    String title =
        random
            .ints(2 + n % 9, 0, WORDS.size())
            .mapToObj(WORDS::get)
            .collect(Collectors.joining(" "));
    String named =
        ",'vectors':{'image':%s,'terms':{'indices':[%d,9],'values':%s},'tokens':[%s,%s]}"
            .formatted(
                vector(random, 2), n % 5, vector(random, 2), vector(random, 2), vector(random, 2));
    return "{'id':'r%d','vector':%s,'metadata':{'title':'%s','year':%d,'tag':'t%d'}%s}"
        .formatted(
            n, vector(random, 4), title, 1900 + n % 100, n % 7, caller.equals(ADMIN) ? named : "");
  }

  private static List<Float> vector(Random random, int dimension) {
    return IntStream.range(0, dimension).mapToObj(_ -> (float) random.nextGaussian()).toList();
  }

  /**
   * Rewrites some records and repeats every read through each gateway, of the present and of the
   * moment at which the answers were kept. The pages of a scroll come from the gateways in turn.
   *
   * @param state of the upgrade, for the message of a failure
   */
  public void check(String state, List<URI> gateways) throws IOException {
    var clients = new ArrayList<>(gateways.stream().map(Client::new).toList());
    var differences = new ArrayList<String>();
    try {
      for (int turn = 0; turn < clients.size(); turn++) {
        rewrite(clients.getFirst());
        for (Map.Entry<String, JsonNode> read : kept.entrySet()) {
          differences.addAll(compare(clients, read.getKey(), read.getValue()));
        }
        clients.add(clients.removeFirst());
      }
    } catch (AssertionError e) {
      throw new AssertionError(state + ": " + e.getMessage(), e);
    } finally {
      clients.forEach(Client::close);
    }
    if (!differences.isEmpty()) {
      throw new AssertionError(
          differences.stream()
              .limit(DIFFERENCES_SHOWN)
              .collect(
                  Collectors.joining(
                      "\n", "%s: %d differences%n".formatted(state, differences.size()), "")));
    }
  }

  private static void rewrite(Client client) {
    String ids =
        IntStream.range(0, REWRITTEN)
            .mapToObj(n -> "'r" + n + "'")
            .collect(Collectors.joining(",", "{'ids':[", "]}"));
    for (String caller : List.of(ADMIN, TENANTS.getFirst())) {
      client.send(caller, "POST", records(caller) + "/delete", ids);
      write(client, caller, REWRITTEN);
    }
  }

  private List<String> compare(List<Client> clients, String read, JsonNode before)
      throws IOException {
    JsonNode present = read(clients, read, "consistency_level", "strong");
    JsonNode past = read(clients, read, "as_of", keptAt);
    String call = "%s at %s".formatted(read, clients.getFirst().gateway);
    var ignored = new HashSet<>(OF_THE_CALL);
    if (read.contains("'exact':false")) {
      // Whether a replica walks its graph depends on how much of it is linked at that moment.
      ignored.add("search_info");
    }
    var found = new ArrayList<String>();
    Differences.between(before, past, ignored)
        .forEach(difference -> found.add(call + ", in the past: " + difference));
    // The records that were written again have new versions.
    ignored.addAll(read.contains("/history") ? Set.of() : Set.of("version", "versions"));
    Differences.between(before, present, ignored)
        .forEach(difference -> found.add(call + ": " + difference));
    return found;
  }

  /** Sends a line of {@link #READS} with one more option through the first client. */
  private static JsonNode read(List<Client> clients, String read, String option, String value)
      throws IOException {
    String[] parts = read.split(" ", 3);
    String caller = parts[0];
    String path = AT + parts[1];
    if (path.endsWith("/tenants")) {
      // This call has no parameter for the level of consistency.
      String moment = option.equals("as_of") ? value : now(clients.getFirst());
      return clients.getFirst().send(caller, "GET", path + "?as_of=" + moment, "");
    }
    var body = (ObjectNode) Rest.JSON.readTree(parts[2].replace('\'', '"'));
    JsonNode answer =
        clients
            .getFirst()
            .send(caller, "POST", path, body.deepCopy().put(option, value).toString());
    if (!path.endsWith("/scroll")) {
      return answer;
    }
    // A scroll promises no order, so its records are compared by id.
    ObjectNode byId = Rest.object();
    int listed = 0;
    for (int page = 1; ; page++) {
      answer.path("vectors").forEach(record -> byId.set(record.path("id").asText(), record));
      listed += answer.path("vectors").size();
      if (!answer.hasNonNull("cursor")) {
        return Rest.object().put("listed", listed).set("records", byId);
      }
      body.set("cursor", answer.get("cursor"));
      answer = clients.get(page % clients.size()).send(caller, "POST", path, body.toString());
    }
  }

  private static String now(Client client) {
    return client
        .send(ADMIN, "POST", AT + "articles/vectors/count", "{'consistency_level':'strong'}")
        .requiredAt("/consistency_info/as_of")
        .asText();
  }

  /** The connections of all callers to one gateway. */
  private final class Client implements AutoCloseable {
    private final URI gateway;
    private final Map<String, Rest> callers = new HashMap<>();

    Client(URI gateway) {
      this.gateway = gateway;
    }

    JsonNode send(String caller, String method, String path, String body) {
      String json = body.replace('\'', '"');
      Rest rest =
          callers.computeIfAbsent(
              caller,
              _ -> new Rest(gateway, Optional.ofNullable(keys.get(caller)).or(() -> adminKey)));
      String requestId = UUID.randomUUID().toString();
      Rest.Reply reply =
          Awaitility.await()
              .pollInSameThread()
              .pollDelay(Duration.ZERO)
              .atMost(PATIENCE)
              .ignoreExceptionsInstanceOf(IOException.class)
              .until(() -> rest.send(method, path, requestId, json), KeptAnswers::isFinal);
      if (reply.status() / 100 != 2) {
        throw new AssertionError(
            "%s %s at %s answers %s to %.200s".formatted(method, path, gateway, reply, json));
      }
      return reply.body();
    }

    @Override
    public void close() {
      callers.values().forEach(Rest::close);
    }
  }

  /** A cluster may be busy for a moment, but no process may refuse these calls for its age. */
  private static boolean isFinal(Rest.Reply reply) {
    return !TEMPORARY.contains(reply.status())
        || reply.body().toString().contains("older than its caller");
  }
}
