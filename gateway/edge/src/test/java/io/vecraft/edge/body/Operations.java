package io.vecraft.edge.body;

import io.vecraft.edge.response.ArchiveResponses;
import io.vecraft.edge.response.CallerResponses;
import io.vecraft.edge.response.ClusterResponses;
import io.vecraft.edge.response.CollectionResponses;
import io.vecraft.edge.response.ErasureResponses;
import io.vecraft.edge.response.EvaluationResponse;
import io.vecraft.edge.response.IdentityResponses;
import io.vecraft.edge.response.JournalResponses;
import io.vecraft.edge.response.KeyResponses;
import io.vecraft.edge.response.LineageResponses;
import io.vecraft.edge.response.ReadResponses;
import io.vecraft.edge.response.StatusResponses;
import io.vecraft.edge.response.WriteResponses;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What the OpenAPI document says of each route beyond what the route itself knows: its id, its
 * summary, and the tables of its bodies. In a path, {@code ...} stands for the collection's.
 */
final class Operations {
  private static final Schemas.Named DELETED =
      new Schemas.Named(
          "DeleteAnswer",
          Shapes.anyForm(
              Schemas.ref(WriteResponses.DELETED_BY_IDS),
              Schemas.ref(WriteResponses.DELETED_BY_FILTER)));

  private final List<Operation> all = new ArrayList<>();

  /** One route. */
  static final class Operation {
    final String route;
    final String id;
    final String summary;
    final Map<Integer, List<Object>> responses = new LinkedHashMap<>();
    Optional<String> description = Optional.empty();
    Optional<Table<?>> request = Optional.empty();
    boolean needsBody;

    private Operation(String route, String id, String summary) {
      this.route = route.replace("...", "/v1/collections/{collection}");
      this.id = id;
      this.summary = summary;
    }

    private Operation about(String text) {
      description = Optional.of(text);
      return this;
    }

    private Operation takes(Table<?> body) {
      needsBody = true;
      return mayTake(body);
    }

    private Operation mayTake(Table<?> body) {
      request = Optional.of(body);
      return this;
    }

    /**
     * Adds a response.
     *
     * @param forms of its body, as {@link Schemas#ref} takes them; none if it is not JSON of a
     *     table
     */
    private Operation returns(int status, Object... forms) {
      responses.put(status, List.of(forms));
      return this;
    }
  }

  private Operations() {}

  /** In the order of the document. */
  static List<Operation> all() {
    var operations = new Operations();
    operations.records();
    operations.collections();
    operations.erasures();
    operations.identities();
    operations.journal();
    operations.cluster();
    operations.credentials();
    return operations.all;
  }

  private Operation add(String route, String id, String summary) {
    all.add(new Operation(route, id, summary));
    return all.getLast();
  }

  private void records() {
    add("POST /v1/vectors", "insert", "Write one record")
        .takes(RecordBody.Parts.SINGLE)
        .returns(201, WriteResponses.ONE);
    add("POST /v1/vectors/search", "search", "Search a collection")
        .takes(SearchBody.TABLE)
        .returns(200, "SearchAnswer");
    add("POST .../search", "searchCollection", "Search the collection of the path")
        .takes(SearchBody.TABLE)
        .returns(200, "SearchAnswer");
    add("POST .../search/batch", "searchMany", "Search for several queries at one timestamp")
        .takes(SearchManyBody.Parts.TABLE)
        .returns(200, "SearchManyAnswer");
    add("POST .../query", "query", "Run a query tree, or several at one timestamp")
        .takes(TreeBody.Parts.TABLE)
        .returns(200, "QueryAnswer");
    add("POST .../analyze", "analyze", "Show the terms of a text")
        .takes(AnalyzeBody.Parts.TABLE)
        .returns(200, ReadResponses.TERMS);
    add(
            "POST .../evaluate",
            "evaluate",
            "Measure recall, or how well variants rank labelled queries")
        .takes(EvaluateBody.TABLE)
        .returns(200, EvaluationResponse.TABLE);
    add("POST .../vectors", "upsert", "Write records")
        .takes(RecordBody.Parts.BATCH)
        .returns(200, WriteResponses.UPSERTED);
    add("GET .../vectors/{id}", "get", "One record").returns(200, ReadResponses.WHOLE);
    add("PATCH .../vectors/{id}", "patch", "Change the metadata of a record")
        .takes(RecordBody.Parts.PATCH)
        .returns(200, WriteResponses.ONE);
    add("DELETE .../vectors/{id}", "delete", "Delete a record").returns(200, WriteResponses.ONE);
    add(
            "GET .../vectors/{id}/history",
            "history",
            "Versions of a record that the journal still has, newest first")
        .returns(200, ReadResponses.HISTORY);
    add(
            "POST .../vectors/get",
            "getMany",
            "Records by id; with id instead of ids the answer is that of GET .../vectors/{id}")
        .takes(QueryBody.Parts.GET)
        .returns(200, ReadResponses.BY_IDS, ReadResponses.ONE);
    add(
            "POST .../vectors/history",
            "historyOf",
            "Versions of a record that the journal still has, newest first; for ids that a"
                + " path cannot carry")
        .takes(QueryBody.Parts.HISTORY)
        .returns(200, ReadResponses.HISTORY);
    add(
            "POST .../vectors/delete",
            "deleteMany",
            "Delete by ids or by filter; with id the answer is that of DELETE"
                + " .../vectors/{id}")
        .takes(DeleteBody.Parts.TABLE)
        .returns(200, DELETED, WriteResponses.ONE);
    add(
            "POST .../vectors/patch",
            "patchOne",
            "Change one record, also if a path cannot carry its id, or the metadata of all"
                + " that match a filter")
        .takes(RecordBody.Parts.PATCH_ONE)
        .returns(200, WriteResponses.ONE, WriteResponses.PATCHED_BY_FILTER);
    add("POST .../vectors/batch", "writeBatch", "Apply upserts, patches and deletes in order")
        .takes(BatchBody.Parts.TABLE)
        .returns(200, WriteResponses.BATCH);
    add("POST .../vectors/scroll", "scroll", "Every record of one instant, page by page")
        .takes(QueryBody.Parts.SCROLL)
        .returns(200, ReadResponses.SCROLLED);
    add("POST .../vectors/count", "count", "How many records match")
        .takes(QueryBody.Parts.COUNT)
        .returns(200, ReadResponses.COUNTED);
    add("GET .../tenants", "listTenants", "The tenants that have records, with their number")
        .returns(200, ReadResponses.TENANTS);
    add(
            "DELETE .../tenants/{tenant}",
            "deleteTenant",
            "Delete all records of a tenant, as a delete by filter does")
        .returns(200, DELETED);
    add("POST /v1/transactions", "commit", "All or nothing, visible at one instant")
        .takes(TransactionBody.Parts.TABLE)
        .returns(200, WriteResponses.COMMITTED);
  }

  private void erasures() {
    add(
            "POST /v1/erasures",
            "erase",
            "Erase records, a tenant or a collection from every moment and file")
        .takes(ErasureBody.TABLE)
        .returns(201, ErasureResponses.ERASURE);
    add("POST /v1/erasures/preview", "previewErasure", "What an erasure would cover")
        .takes(ErasureBody.TABLE)
        .returns(200, ErasureResponses.PREVIEW);
    add("GET /v1/erasures", "erasures", "The erasures, the newest first")
        .returns(200, ErasureResponses.ERASURES);
    add("GET /v1/erasures/{erasure}", "erasure", "How far an erasure has come")
        .returns(200, ErasureResponses.ERASURE);
    add(
            "GET /v1/erasures/{erasure}/verify",
            "verifyErasure",
            "Inspect every place of an erasure again")
        .returns(200, ErasureResponses.ERASURE);
  }

  private void collections() {
    add("GET /v1/collections", "listCollections", "All collections")
        .returns(200, CollectionResponses.LIST);
    add(
            "PUT /v1/collections/{collection}",
            "createCollection",
            "Make a collection; answers 200 if it exists with the fields that are named")
        .takes(CollectionBody.TABLE)
        .returns(201, CollectionResponses.CHANGED)
        .returns(200, CollectionResponses.CHANGED);
    add("GET /v1/collections/{collection}", "getCollection", "A collection and its shards")
        .returns(200, CollectionResponses.DESCRIPTION);
    add("PATCH /v1/collections/{collection}", "alterCollection", "Change what may change")
        .takes(CollectionBody.CHANGES)
        .returns(200, CollectionResponses.CHANGED);
    add("DELETE /v1/collections/{collection}", "dropCollection", "Drop a collection")
        .returns(200, CollectionResponses.DROPPED);
    add("POST /v1/collections/swap", "swapCollections", "Exchange the names of two collections")
        .about(
            "All readers see the exchange at one moment, and writes that were sent before go"
                + " to the collection that had the name then. The owners and aliases of the"
                + " collections are exchanged, too.")
        .takes(SwapBody.Parts.TABLE)
        .returns(200, CollectionResponses.SWAPPED);
    add("POST /v1/aliases", "changeAliases", "Set and remove aliases")
        .about(
            "After the answer no write through an alias reaches the collection that it has"
                + " left. The permission is also needed on the name of each alias, and on the"
                + " collection that it leaves.")
        .takes(AliasBody.Parts.TABLE)
        .returns(200, CollectionResponses.ALIASES_CHANGED);
    add("GET /v1/aliases", "listAliases", "All aliases").returns(200, CollectionResponses.ALIASES);
    add("POST .../compact", "compactCollection", "Remove old versions now")
        .about(
            "Starts to remove the versions that are older than the time-travel window from"
                + " all replicas, one replica of a shard at a time. The server does this by itself"
                + " when a third of a shard's versions are old. The description of the collection"
                + " shows which replicas are being compacted.")
        .returns(202, CollectionResponses.COMPACTING);
    add("PUT .../shards/{shard}", "moveShard", "Move a shard to another data partition")
        .about(
            "A control process moves it there: the answer does not wait for that. The shard"
                + " takes writes all the while, but for a moment in which they wait.")
        .takes(ShardBody.Parts.TABLE)
        .returns(200, CollectionResponses.MOVING);
    add("GET .../checksums", "checksums", "Checksums of all replicas at one timestamp")
        .about(
            "Waits until every replica has reached the stamp and reads every record of each,"
                + " so it is for checks, not for clients. Replicas of a shard that agree have the"
                + " same checksum of ids, versions, metadata and vectors.")
        .returns(200, CollectionResponses.CHECKSUMS);
  }

  private void identities() {
    add("GET /v1/whoami", "whoami", "The caller and its rights")
        .about(
            "The rights are what the grants give, within those of the owner of a key or the"
                + " issuer of a token.")
        .returns(200, CallerResponses.CALLER);
    add("POST /v1/access/check", "checkAccess", "Decide a call without making it")
        .about(
            "The answer does not depend on whether the collection exists. A refusal is an"
                + " answer with status 200.")
        .takes(AccessCheckBody.Parts.TABLE)
        .returns(200, CallerResponses.CHECK);
    add("GET /v1/roles", "roles", "The predefined and the custom roles")
        .returns(200, IdentityResponses.ROLES);
    add("GET /v1/roles/{role}", "getRole", "A role").returns(200, IdentityResponses.ROLE);
    add("PUT /v1/roles/{role}", "putRole", "Create or replace a custom role")
        .takes(IdentityBody.Parts.ROLE)
        .returns(200, IdentityResponses.ROLE_CHANGED);
    add("DELETE /v1/roles/{role}", "deleteRole", "Delete a role that is not granted")
        .returns(200, IdentityResponses.DELETED);
    add("GET /v1/identities", "identities", "Users, subjects and groups")
        .returns(200, IdentityResponses.IDENTITIES);
    add("GET /v1/identities/{identity}", "getIdentity", "A user, subject or group")
        .returns(200, IdentityResponses.IDENTITY);
    add("PUT /v1/identities/{identity}", "putIdentity", "Create or change a user, subject or group")
        .takes(IdentityBody.Parts.IDENTITY)
        .returns(200, IdentityResponses.IDENTITY_CHANGED);
    add(
            "DELETE /v1/identities/{identity}",
            "deleteIdentity",
            "Delete an identity, with the keys that it owns")
        .returns(200, IdentityResponses.DELETED);
    add(
            "PUT /v1/identities/{identity}/password",
            "setPassword",
            "Set a user's password, which ends the user's sessions")
        .takes(IdentityBody.Parts.PASSWORD_CHANGE)
        .returns(200, IdentityResponses.IDENTITY_CHANGED);
    add("PUT /v1/groups/{group}/members/{member}", "addMember", "Add a member to a group")
        .returns(200, IdentityResponses.IDENTITY_CHANGED);
    add(
            "DELETE /v1/groups/{group}/members/{member}",
            "removeMember",
            "Remove a member from a group")
        .returns(200, IdentityResponses.IDENTITY_CHANGED);
    add("GET /v1/access", "exportAccess", "Custom roles and identities as one document")
        .returns(200, IdentityBody.Parts.DOCUMENT);
    add("PUT /v1/access", "applyAccess", "Replace custom roles and identities by a document")
        .takes(IdentityBody.Parts.DOCUMENT)
        .returns(200, IdentityResponses.APPLIED);
  }

  private void journal() {
    add(
            "POST /v1/operations/get",
            "operationOf",
            "What a request did; for request ids that a path cannot carry")
        .takes(JournalBody.Parts.OPERATION)
        .returns(200, LineageResponses.TRACE);
    add("GET /v1/operations/{request_id}", "operation", "What a request did")
        .returns(200, LineageResponses.TRACE);
    add(
            "PUT /v1/journal",
            "growJournal",
            "Let there be so many data partitions; they never become fewer")
        .takes(JournalBody.Parts.TABLE)
        .returns(200, JournalResponses.GROWN);
    add("GET /v1/journal", "journal", "The partitions of the journal")
        .returns(200, JournalResponses.PARTITIONS);
    add(
            "PUT /v1/journal/{partition}",
            "placePartition",
            "Let a partition of the journal have its replicas in a pool of journal nodes")
        .takes(PartitionBody.Parts.TABLE)
        .returns(200, JournalResponses.PLACED);
    add("GET /v1/journal/{partition}/records", "records", "Records of a partition")
        .returns(200, JournalResponses.RECORDS);
    add(
            "GET /v1/audit",
            "audit",
            "A page of the audit log; with Accept: application/x-ndjson all events and an end"
                + " line")
        .returns(200, LineageResponses.AUDIT_PAGE);
    add(
            "GET /v1/audit/tail",
            "auditTail",
            "The events of the audit log as server-sent events; without X-Timeout-Ms without"
                + " end")
        .returns(200);
    add(
            "GET /v1/journal/tail",
            "tail",
            "Decided records in timestamp order as server-sent events; without X-Timeout-Ms"
                + " without end")
        .returns(200);
  }

  private void cluster() {
    add("GET /v1/cluster", "cluster", "Nodes, clocks, replicas and lag")
        .returns(200, ClusterResponses.CLUSTER);
    add(
            "PUT /v1/nodes/{node}/drain",
            "drainNode",
            "Let a node leave: what it has is made elsewhere, then taken from it")
        .takes(DrainBody.Parts.TABLE)
        .returns(200, ClusterResponses.DRAIN);
    add("DELETE /v1/nodes/{node}/drain", "keepNode", "Let a node stay after all")
        .returns(200, ClusterResponses.DRAIN);
    add(
            "POST /v1/snapshots",
            "createSnapshot",
            "Name a moment, which the archive then keeps; answers once it has the moment")
        .takes(SnapshotBody.Parts.TABLE)
        .returns(201, ArchiveResponses.SNAPSHOT);
    add("GET /v1/snapshots", "snapshots", "The snapshots of the archive")
        .returns(200, ArchiveResponses.SNAPSHOTS);
    add("GET /v1/snapshots/{snapshot}", "snapshot", "One snapshot")
        .returns(200, ArchiveResponses.SNAPSHOT);
    add(
            "DELETE /v1/snapshots/{snapshot}",
            "deleteSnapshot",
            "Delete a snapshot; its moment can be restored until it leaves the archive's"
                + " window")
        .returns(200, ArchiveResponses.SNAPSHOT_DELETED);
    add("GET /v1/archive", "archive", "The archive of the journal")
        .returns(200, ArchiveResponses.ARCHIVE);
    add(
            "POST /v1/archive/rekey",
            "rekeyArchive",
            "Encrypt all objects of the archive with its first key; waits up to 10 seconds")
        .returns(200, ArchiveResponses.REKEY);
    add("GET /healthz", "healthz", "Whether the process lives")
        .returns(200, StatusResponses.HEALTH);
    add("GET /readyz", "readyz", "Whether the process is ready; the failing checks by name")
        .returns(200, StatusResponses.READINESS);
    add("GET /metrics", "metrics", "Metrics for Prometheus").returns(200);
    add("GET /openapi.json", "openapi", "The OpenAPI document").returns(200);
  }

  private void credentials() {
    add("POST /v1/keys", "createKey", "Make a key")
        .takes(KeyBody.Parts.TABLE)
        .returns(201, KeyResponses.NEW_KEY);
    add("GET /v1/keys", "keys", "The keys in force").returns(200, KeyResponses.KEYS);
    add("POST /v1/keys/{key}/rotate", "rotateKey", "Give a key a new secret")
        .mayTake(KeyBody.Parts.ROTATE)
        .returns(200, KeyResponses.NEW_KEY);
    add("POST /v1/sessions", "login", "Log in with a password")
        .takes(IdentityBody.Parts.LOGIN)
        .returns(201, KeyResponses.NEW_TOKEN);
    add("POST /v1/tokens", "createToken", "Make a short-lived token")
        .mayTake(IdentityBody.Parts.TOKEN)
        .returns(201, KeyResponses.NEW_TOKEN);
    add("GET /v1/tokens", "tokens", "The caller's valid sessions and tokens")
        .returns(200, KeyResponses.TOKENS);
    add("POST /v1/codes", "createCode", "Make a code that signs a browser in once")
        .returns(201, KeyResponses.NEW_CODE);
    add("POST /v1/codes/redeem", "redeemCode", "Exchange a code for a token of 8 hours")
        .takes(IdentityBody.Parts.CODE)
        .returns(201, KeyResponses.NEW_TOKEN);
    add("DELETE /v1/tokens/{id}", "revokeToken", "End a session or token")
        .returns(200, KeyResponses.TOKEN_REVOKED);
    add("PATCH /v1/keys/{key}", "changeKey", "Change the name, grants, expiry or owner of a key")
        .takes(KeyBody.Parts.CHANGE)
        .returns(200, KeyResponses.KEY_CHANGED);
    add("DELETE /v1/keys/{key}", "revokeKey", "Revoke a key")
        .returns(200, KeyResponses.KEY_REVOKED);
  }
}
