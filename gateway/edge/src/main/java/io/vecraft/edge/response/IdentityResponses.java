package io.vecraft.edge.response;

import static io.vecraft.edge.response.Formats.BOOL;
import static io.vecraft.edge.response.Formats.JSON;
import static io.vecraft.edge.response.Formats.TEXT;
import static io.vecraft.edge.response.Formats.TEXTS;
import static io.vecraft.edge.response.Formats.TIME;
import static io.vecraft.edge.response.Formats.list;
import static io.vecraft.edge.response.Formats.listing;

import io.vecraft.edge.access.Change;
import io.vecraft.edge.access.Wanted.Document;
import io.vecraft.edge.access.Wanted.IdentitySpec;
import io.vecraft.edge.access.Wanted.RoleSpec;
import io.vecraft.edge.auth.IdentityNames;
import io.vecraft.edge.identity.IdentityService.Described;
import io.vecraft.edge.identity.IdentityService.DescribedRole;
import java.util.List;

/** The responses about roles, users, subjects and groups. */
public final class IdentityResponses {
  /** What a document of access has changed, or would change. */
  public record Applied(boolean dryRun, List<Change> changes) {}

  private static final Format<String> MANAGER = TEXT.about("The resource that owns it");

  private static final ResponseTable<RoleSpec> CUSTOM_ROLE =
      new ResponseTable<RoleSpec>()
          .field("name", TEXT, RoleSpec::name)
          .field("permissions", TEXTS, RoleSpec::permissions)
          .ifAny("read_filter", JSON, RoleSpec::readFilter);

  public static final ResponseTable<DescribedRole> ROLE =
      new ResponseTable<DescribedRole>("Role")
          .include(CUSTOM_ROLE, DescribedRole::role)
          .field("predefined", BOOL, DescribedRole::predefined)
          .ifAny("managed_by", MANAGER, DescribedRole::managedBy);

  public static final ResponseTable<List<DescribedRole>> ROLES = listing("RoleList", "roles", ROLE);

  public static final ResponseTable<Written<DescribedRole>> ROLE_CHANGED =
      Written.table(
          "RoleChanged",
          new ResponseTable<DescribedRole>().include(ROLE, r -> r).inMessage("role"));

  public static final ResponseTable<Described> IDENTITY =
      new ResponseTable<Described>("Identity")
          .field("name", TEXT, Described::name)
          .field("kind", TEXT.about("user, group or subject"), Described::kind)
          .ifAny(
              "principal",
              TEXT.about("The name of a user or subject in the journal and the audit log"),
              Described::principal)
          .field("grants", TEXTS, Described::grants)
          .include(
              new ResponseTable<Described>()
                  .field("members", TEXTS, Described::members)
                  .field("owners", TEXTS, Described::owners),
              group -> group)
          .when(identity -> identity.principal().isEmpty())
          .include(
              new ResponseTable<Described>()
                  .field("groups", TEXTS.about("Those that list it as a member"), Described::groups)
                  .field("has_password", BOOL, Described::hasPassword)
                  .field("disabled", BOOL, Described::disabled),
              member -> member)
          .when(identity -> !identity.principal().isEmpty())
          .field("created", TIME, Described::createdMs)
          .ifAny("managed_by", MANAGER, Described::managedBy);

  public static final ResponseTable<List<Described>> IDENTITIES =
      listing("IdentityList", "identities", IDENTITY);

  public static final ResponseTable<Written<Described>> IDENTITY_CHANGED =
      Written.table(
          "IdentityChanged",
          new ResponseTable<Described>().include(IDENTITY, i -> i).inMessage("identity"));

  public static final ResponseTable<Written<String>> DELETED =
      Written.outcome("AccessDeleted", "name", TEXT, "deleted");

  private static final ResponseTable<IdentitySpec> EXPORTED_IDENTITY =
      new ResponseTable<IdentitySpec>()
          .field("name", TEXT, IdentitySpec::name)
          .optional("kind", TEXT, identity -> identity.kind().map(IdentityNames::text))
          .optional("grants", TEXTS, IdentitySpec::grants)
          .optional("disabled", BOOL, IdentitySpec::disabled);

  private static final ResponseTable<IdentitySpec> EXPORTED_GROUP =
      new ResponseTable<IdentitySpec>()
          .field("name", TEXT, IdentitySpec::name)
          .optional("grants", TEXTS, IdentitySpec::grants)
          .optional("members", TEXTS, IdentitySpec::members)
          .optional("owners", TEXTS, IdentitySpec::owners);

  /** It is also the body of a request, whose table has its schema. */
  public static final ResponseTable<Document> DOCUMENT =
      new ResponseTable<Document>()
          .field("roles", list(CUSTOM_ROLE), Document::roles)
          .field("identities", list(EXPORTED_IDENTITY), Document::identities)
          .field("groups", list(EXPORTED_GROUP), Document::groups);

  private static final ResponseTable<Change> CHANGE =
      new ResponseTable<Change>()
          .field("action", TEXT.about("create, update or delete"), Change::action)
          .field(
              "kind",
              TEXT.about("role, user, subject or group; key for one that goes with its owner"),
              Change::kind)
          .field("name", TEXT, Change::name)
          .field("fields", TEXTS.about("Those that differ"), c -> List.copyOf(c.fields().keySet()))
          .inMessage("changed_fields");

  public static final ResponseTable<Written<Applied>> APPLIED =
      Written.table(
          "AccessChanges",
          new ResponseTable<Applied>()
              .field("dry_run", BOOL, Applied::dryRun)
              .field("changes", list(CHANGE), Applied::changes));

  private IdentityResponses() {}
}
