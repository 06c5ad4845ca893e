package io.vecraft.edge.access;

import com.google.common.collect.Sets;
import io.vecraft.edge.auth.Directory;
import io.vecraft.edge.auth.Grant;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.proto.journal.ApiKey;
import io.vecraft.proto.journal.Credential;
import io.vecraft.proto.journal.Identity;
import io.vecraft.proto.journal.Operation;
import io.vecraft.proto.journal.Role;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The difference between a state of access and a {@link Draft}, as operations of the journal. */
final class Changes {
  private static final String CREATE = "create";
  private static final String UPDATE = "update";
  private static final String DELETE = "delete";

  private final AccessState before;
  private final Directory after;

  private Changes(AccessState before, Directory after) {
    this.before = before;
    this.after = after;
  }

  static List<Change> of(Draft draft) {
    var changes = new Changes(draft.before(), draft.directory());
    var all = new ArrayList<>(differing(draft.before().roles(), draft.roles(), Changes::role));
    all.addAll(differing(draft.before().identities(), draft.identities(), changes::identity));
    all.addAll(differing(Directory.keys(draft.before()), draft.keys(), changes::key));
    return all;
  }

  private static <T> List<Change> differing(
      Map<String, T> old, Map<String, T> now, BiFunction<@Nullable T, @Nullable T, Change> change) {
    return new TreeSet<>(Sets.union(old.keySet(), now.keySet()))
        .stream()
            .filter(name -> !Objects.equals(old.get(name), now.get(name)))
            .map(name -> change.apply(old.get(name), now.get(name)))
            .toList();
  }

  private static Change role(@Nullable Role old, @Nullable Role now) {
    Operation.Builder operation = Operation.newBuilder();
    if (now == null) {
      String name = Objects.requireNonNull(old).getName();
      operation.getDeleteRoleBuilder().setName(name);
      return new Change(DELETE, "role", name, Map.of(), List.of(operation.build()));
    }
    operation.getPutRoleBuilder().setRole(now);
    var fields = new Fields<>(old == null ? Role.getDefaultInstance() : old, now);
    fields.add("permissions", Role::getPermissionsList, Changes::joined);
    fields.add("read_filter", Role::getReadFilter, text -> text);
    return new Change(action(old), "role", now.getName(), fields.shown, List.of(operation.build()));
  }

  private Change identity(@Nullable Identity old, @Nullable Identity now) {
    Operation.Builder operation = Operation.newBuilder();
    if (now == null) {
      Identity gone = Objects.requireNonNull(old);
      operation.getDeleteIdentityBuilder().setName(gone.getName());
      String kind = IdentityNames.text(gone.getKind());
      return new Change(DELETE, kind, gone.getName(), Map.of(), List.of(operation.build()));
    }
    operation.getPutIdentityBuilder().setIdentity(now);
    var fields = new Fields<>(old == null ? Identity.getDefaultInstance() : old, now);
    fields.add("grants", Identity::getGrantsList, Changes::joined);
    fields.add("members", Identity::getMembersList, this::names);
    fields.add("owners", Identity::getOwnersList, this::names);
    fields.add("disabled", Identity::getDisabled, String::valueOf);
    fields.add("password", Identity::getPasswordHash, _ -> "set");
    String kind = IdentityNames.text(now.getKind());
    return new Change(action(old), kind, now.getName(), fields.shown, List.of(operation.build()));
  }

  private Change key(@Nullable Credential old, @Nullable Credential now) {
    String id = Objects.requireNonNull(now == null ? old : now).getId();
    var operations = new ArrayList<Operation>();
    Operation.Builder operation = Operation.newBuilder();
    // A program that does not know the restrictions of a changed key refuses that key.
    if (before.keys().containsKey(id)) {
      operation.getRevokeKeyBuilder().setKeyId(id);
      operations.add(operation.build());
    } else if (now == null) {
      operation.getRevokeCredentialBuilder().setId(id);
      operations.add(operation.build());
    }
    if (now == null) {
      return new Change(DELETE, "key", id, Map.of(), operations);
    }
    if (old == null && isPlain(now)) {
      operation.getPutKeyBuilder().setKey(plain(now));
    } else {
      operation.getPutCredentialBuilder().setCredential(now);
    }
    operations.add(operation.build());
    var fields = new Fields<>(old == null ? Credential.getDefaultInstance() : old, now);
    fields.add("name", Credential::getName, text -> text);
    fields.add("grants", Credential::getGrantsList, Changes::joined);
    fields.add("expires", Credential::getExpiresMs, Changes::time);
    fields.add("owner", Credential::getOwner, after::nameOf);
    fields.add("rotated", Credential::getRotatedMs, Changes::time);
    fields.add("previous_expires", Credential::getPreviousExpiresMs, Changes::time);
    return new Change(action(old), "key", id, fields.shown, operations);
  }

  /** Whether every release reads such a key and means the same by it. */
  private static boolean isPlain(Credential key) {
    return key.getExpiresMs() == 0
        && key.getOwner().isEmpty()
        && Grant.parse(key.getGrantsList()).stream().allMatch(Grant::isOfFirstLevel);
  }

  private static ApiKey plain(Credential key) {
    return ApiKey.newBuilder()
        .setId(key.getId())
        .setSha256(key.getSha256())
        .setName(key.getName())
        .addAllGrants(key.getGrantsList())
        .setCreatedMs(key.getCreatedMs())
        .build();
  }

  private static String action(@Nullable Object old) {
    return old == null ? CREATE : UPDATE;
  }

  private static String joined(List<String> texts) {
    return String.join(" ", texts);
  }

  private String names(List<String> principals) {
    return joined(after.namesOf(principals));
  }

  private static String time(long ms) {
    return ms == 0 ? "never" : Instant.ofEpochMilli(ms).toString();
  }

  /** Collects the fields in which two values differ. */
  private static final class Fields<T> {
    private final Map<String, String> shown = new LinkedHashMap<>();
    private final T old;
    private final T now;

    Fields(T old, T now) {
      this.old = old;
      this.now = now;
    }

    <V> void add(String name, Function<T, V> value, Function<V, String> text) {
      if (!value.apply(old).equals(value.apply(now))) {
        shown.put(name, text.apply(value.apply(now)));
      }
    }
  }
}
