package io.vecraft.edge.admin;

import com.google.common.collect.Iterables;
import io.vecraft.common.error.ErrorCode;
import io.vecraft.common.error.VecraftException;
import io.vecraft.common.error.Warning;
import io.vecraft.coordinator.erasure.Eraser;
import io.vecraft.coordinator.erasure.ErasureRequest;
import io.vecraft.coordinator.erasure.ErasureStatus;
import io.vecraft.coordinator.request.WriteContext;
import io.vecraft.edge.auth.Access;
import io.vecraft.edge.auth.Permission;
import io.vecraft.edge.call.AuditRecorder;
import io.vecraft.edge.call.Call;
import io.vecraft.edge.call.Checks;
import io.vecraft.edge.identity.TenantGrants;
import io.vecraft.journal.api.ArchiveApi;
import io.vecraft.journal.api.Tenants;
import io.vecraft.proto.journal.Erase;
import io.vecraft.proto.journal.EraseScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/** Erasures, for REST and gRPC alike. Calls block. Safe for concurrent use. */
public final class ErasureService {

  private static final int PREVIEWED_IDS = 20;

  private final Eraser eraser;
  private final ArchiveApi archive;
  private final AuditRecorder audit;
  private final TenantGrants grants;
  private final boolean restored;

  /** An inspection may read the whole archive. */
  private final Semaphore verifying = new Semaphore(2);

  /** An erasure, with the copies that it does not reach. */
  public record Shown(ErasureStatus status, List<String> outside, List<Warning> warnings) {}

  /** What a request would erase, with the first of its ids. */
  public record Preview(
      Erase erase,
      List<String> ids,
      boolean archived,
      List<String> outside,
      List<Warning> warnings) {}

  /** Some erasures, the newest first. */
  public record Page(List<Shown> erasures, Optional<String> cursor) {}

  /**
   * @param restored whether the database is a restore or a copy of another
   */
  public ErasureService(
      Eraser eraser,
      ArchiveApi archive,
      AuditRecorder audit,
      TenantGrants grants,
      boolean restored) {
    this.eraser = eraser;
    this.archive = archive;
    this.audit = audit;
    this.grants = grants;
    this.restored = restored;
  }

  public Preview preview(Call call, ErasureRequest request) {
    Erase erase = eraser.preview(checked(call, request), request, call.warnings()::add);
    List<String> ids =
        erase.getIdsList().stream()
            .limit(PREVIEWED_IDS)
            .map(id -> erase.getTenant().isEmpty() ? id : Tenants.idOf(id))
            .toList();
    return new Preview(
        erase,
        ids,
        archive.describe(call.deadline()).getConfigured(),
        outside(erase),
        call.warnings().all());
  }

  public Shown erase(Call call, ErasureRequest request) {
    ErasureStatus status = eraser.begin(checked(call, request), request, call.warnings()::add);
    Erase erase = status.erase();
    audit.changed(
        call,
        "erasure " + erase.getId(),
        Map.of(
            "scope",
            scope(erase),
            "records",
            Long.toString(erase.getRecords()),
            "reason",
            erase.getReason()));
    eraser.hide(status, call.deadline());
    return new Shown(status, outside(erase), call.warnings().all());
  }

  private WriteContext checked(Call call, ErasureRequest request) {
    if (request.filter().isPresent()) {
      call.permit().checkByFilter(request.collection());
    } else {
      call.permit().check(request.collection());
    }
    Optional<String> tenant = call.permit().tenant();
    // The check has passed for that tenant alone.
    if (request.scope() == EraseScope.ERASE_COLLECTION && tenant.isPresent()) {
      throw new VecraftException(
          ErrorCode.PERMISSION_DENIED,
          "the call is for tenant %s, so it cannot erase the whole collection"
              .formatted(tenant.get()));
    }
    if (request.scope() == EraseScope.ERASE_TENANT) {
      grants.warn(
          call,
          tenant.orElseThrow(() ->
              new VecraftException(
                  ErrorCode.TENANT_REQUIRED,
                  "name the tenant to erase in the header " + Tenants.HEADER,
                  Tenants.HEADER)));
    }
    return call.writeContext();
  }

  public Shown get(Call call, String id) {
    call.permit().checkCaller();
    Access access = call.principal().access();
    Predicate<ErasureStatus> visible =
        one ->
            access.allows(Permission.AUDIT_READ)
                || access.mayErase(one.erase().getCollection(), one.erase().getTenant());
    return shown(
        eraser
            .find(id)
            .filter(visible)
            .orElseThrow(
                () -> new VecraftException(ErrorCode.NOT_FOUND, "no erasure " + id, "erasure")));
  }

  /** Inspects every place again. */
  public Shown verify(Call call, String id) {
    ErasureStatus status = get(call, id).status();
    if (!verifying.tryAcquire()) {
      throw new VecraftException(ErrorCode.BACK_PRESSURE, "other erasures are being verified");
    }
    try {
      return shown(eraser.verify(status));
    } finally {
      verifying.release();
    }
  }

  /** The cursor is the id of the last erasure of the page before. */
  public Page list(Call call, int limit, Optional<String> cursor) {
    BiPredicate<String, String> visible = call.permit().visibleRecords();
    List<ErasureStatus> all =
        eraser.all().stream()
            .filter(one -> visible.test(one.erase().getCollection(), one.erase().getTenant()))
            .toList();
    int from = 1 + Iterables.indexOf(all, one -> cursor.equals(Optional.of(one.erase().getId())));
    if (cursor.isPresent() && from == 0) {
      throw Checks.invalid("the cursor is not one of this list", "cursor");
    }
    List<ErasureStatus> page = all.subList(from, Math.min(all.size(), from + limit));
    return new Page(
        page.stream().map(this::shown).toList(),
        from + limit < all.size() ? Optional.of(page.getLast().erase().getId()) : Optional.empty());
  }

  private Shown shown(ErasureStatus status) {
    return new Shown(status, outside(status.erase()), List.of());
  }

  private List<String> outside(Erase erase) {
    var outside = new ArrayList<>(eraser.outside(erase));
    if (audit.settings().queries()) {
      outside.add("the texts, vectors and filters of reads in the audit log (--audit-query)");
    }
    if (restored) {
      outside.add("the database that this one was restored or copied from, and its archive");
    }
    return outside;
  }

  /** {@code records}, {@code tenant} or {@code collection}. */
  public static String scope(Erase erase) {
    return erase.getScope().name().substring("ERASE_".length()).toLowerCase(Locale.ROOT);
  }
}
