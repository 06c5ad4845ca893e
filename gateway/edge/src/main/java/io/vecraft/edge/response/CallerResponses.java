package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.list;

import io.vecraft.coordinator.Allowance;
import io.vecraft.edge.auth.AccessCheck;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.auth.Principal;
import io.vecraft.edge.auth.ReadFilter;
import io.vecraft.edge.auth.Right;
import io.vecraft.edge.auth.Subject;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The responses about what a caller is and may do. */
public final class CallerResponses {
  /** A caller, with the name of its key or user. */
  public record Caller(Principal principal, Optional<String> name) {}

  private static final ResponseTable<Map.Entry<Right, List<Permission>>> RIGHT =
      new ResponseTable<Map.Entry<Right, List<Permission>>>()
          .field("grant", TEXT, held -> held.getKey().grant())
          .field("permissions", list(TEXT.from(Permission::text)), Map.Entry::getValue)
          .field(
              "cluster",
              BOOL.about("They also hold for calls that name no collection"),
              held -> held.getKey().onCluster())
          .field(
              "collections",
              TEXT.about("A name, or the beginning of names and a star"),
              held -> held.getKey().records().collections())
          .optional(
              "tenant",
              TEXT.about("Absent for all tenants; empty for collections without tenancy"),
              held ->
                  Optional.of(held.getKey().records().tenant())
                      .filter(tenant -> !tenant.equals(Allowance.EVERY_TENANT)))
          .optional(
              "filter",
              JSON.about("The filter of the role, with the values of the caller"),
              held -> held.getKey().filter().map(ReadFilter.Bound::json));

  private static final ResponseTable<Subject> SUBJECT =
      new ResponseTable<Subject>()
          .optional("user", TEXT.about("$user in the filters of roles"), Subject::user)
          .optional("tenant", TEXT.about("$tenant in the filters of roles"), Subject::tenant)
          .field("groups", TEXTS.about("$groups in the filters of roles"), Subject::groups);

  public static final ResponseTable<Caller> CALLER =
      new ResponseTable<Caller>("CallerDescription")
          .field(
              "principal",
              TEXT.about("The name in the journal and the audit log"),
              c -> c.principal.name())
          .optional("principal_name", TEXT.about("The name of the key or user"), Caller::name)
          .ifAny("credential_id", TEXT, c -> c.principal.credentialId())
          .include(SUBJECT, c -> c.principal.access().subject())
          .field("grants", TEXTS, c -> c.principal.access().grants())
          .field(
              "rights",
              list(RIGHT),
              c -> List.copyOf(c.principal.access().permissionsByRight().entrySet()))
          .ifAny("warnings", Found.WARNINGS, c -> c.principal.access().warnings());

  public static final ResponseTable<AccessCheck> CHECK =
      new ResponseTable<AccessCheck>("AccessCheckAnswer")
          .field("allowed", BOOL, AccessCheck::allowed)
          .optional(
              "permission",
              TEXT.about("Absent if every caller may"),
              check -> check.permission().map(Permission::text))
          .optional("grant", TEXT.about("The grant that allows the call"), AccessCheck::grant)
          .optional("tenant", TEXT.about("The tenant that the call would act as"), c -> c.tenant())
          .optional(
              "filter",
              JSON.about("The filters of the roles, joined"),
              check -> check.filter().map(ReadFilter.Bound::json))
          .optional("reason", TEXT.about("The message of the refusal"), AccessCheck::reason);

  private CallerResponses() {}
}
