package io.vecraft.program.follow;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vecraft.program.failure.UsageException;
import io.vecraft.program.rest.RestClient;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a follower owns in one PostgreSQL; all that changes a slot or a publication is here.
 *
 * <p>A name proves nothing. A slot is the follower's own only if its position names that slot and
 * that database, and the position does so before the slot is created.
 */
final class Claim {
  final Slot slot;
  final String system;
  private final String database;
  private final Sql sql;
  private final Position position;

  /** Takes the stored slot, else the chosen one. Changing it would leave the former one behind. */
  Claim(Sql sql, Position position, String collection, Optional<Slot> chosen) throws SQLException {
    this.sql = sql;
    this.position = position;
    database = sql.text("SELECT oid FROM pg_database WHERE datname = current_database()");
    system =
        Long.toUnsignedString(
            Long.parseLong(sql.text("SELECT system_identifier FROM pg_control_system()")));
    slot =
        position.version() == 0
            ? chosen.orElseGet(() -> Slot.of(collection))
            : new Slot(position.text("slot"));
    if (!chosen.orElse(slot).equals(slot)) {
      throw new UsageException("--slot: " + collection + " uses the slot " + slot.name());
    }
  }

  boolean isStored() {
    return (system.equals(position.text("system")) || system.equals(position.text("claimed")))
        && position.fields().path("database").asText(database).equals(database);
  }

  void requireNoForeignSlot() throws SQLException {
    if (!isStored() && slot.exists(sql)) {
      throw new UsageException(
          ("the slot %s exists, and no follower of this collection is known to have made it. Choose another name with --slot."
                  + " If you are sure that no program needs it, remove it with pg_drop_replication_slot('%1$s')")
              .formatted(slot.name()));
    }
  }

  Publication publication(long table) throws SQLException {
    // Positions of cf59bfd4 lack the field. That release took every publication for its own.
    String origin = position.fields().path("publication").asText("OWN");
    return Publication.read(
        sql,
        slot.name(),
        table,
        Optional.of(Publication.Origin.valueOf(origin)).filter(_ -> isStored()));
  }

  /** The table that was published last, whatever its name is now; 0 if there is none. */
  private long formerTable() throws SQLException {
    ObjectNode stored = position.fields();
    return stored.has("table_oid")
        ? stored.path("table_oid").asLong()
        : Table.find(sql, stored.at("/options/table").asText());
  }

  /** Ends the publication if a migration has taken the table's replica identity away. */
  void protectApplication(Consumer<String> notes) throws SQLException {
    long table = formerTable();
    Publication publication = publication(table);
    if (isStored() && publication.blocksUpdates(sql, table)) {
      if (!publication.isDisposable()) {
        throw new UsageException(
            "the table has lost its replica identity, so the publication %s makes the application's updates fail. Give the table a primary key and REPLICA IDENTITY DEFAULT, or remove it from the publication"
                .formatted(slot.name()));
      }
      sql.execute(publication.dropping());
      notes.accept(
          "warning: the publication is dropped, because the table has lost its replica identity, and the application's updates would fail.");
    }
  }

  /**
   * Creates what is missing.
   *
   * @param renew whether to skip what the slot holds
   */
  void prepare(Table table, Mapping mapping, boolean renew, Consumer<String> notes)
      throws SQLException {
    Publication publication = publication(table.oid);
    Publication former = publication(formerTable());
    // A slot cannot decode what is older than its publication.
    if (renew || !publication.hasTable() || slot.isLost(sql)) {
      slot.drop(sql);
    }
    if (!publication.hasTable() && former.isDisposable()) {
      sql.execute(
          "ALTER PUBLICATION %s SET TABLE %s".formatted(Sql.quote(slot.name()), table.name));
    }
    String origin = publication.origin().name();
    if (!isStored()
        || !origin.equals(position.text("publication"))
        || table.oid != position.fields().path("table_oid").asLong()) {
      position.update(next -> {
        next.put("slot", slot.name())
            .put("claimed", system)
            .put("database", database)
            .put("publication", origin)
            .put("table_oid", table.oid);
        next.putIfAbsent("state", next.textNode("stopped"));
        next.putIfAbsent("options", RestClient.JSON.valueToTree(mapping));
      });
    }
    if (!publication(table.oid).hasTable()) {
      sql.execute(publication.adding(table));
    }
    if (!slot.exists(sql)) {
      notes.accept(
          "Creating the slot "
              + slot.name()
              + "; this waits for the transactions that are writing.");
      slot.create(sql);
    }
  }

  /**
   * Drops the slot, and the publication if it is the follower's alone. Returns whether that stays.
   */
  boolean release() throws SQLException {
    slot.requireFree(sql);
    slot.drop(sql);
    Publication publication = publication(formerTable());
    if (publication.isDisposable()) {
      sql.execute(publication.dropping());
      return false;
    }
    if (publication.exists()
        && !publication.hasOthers()
        && !publication.mayChange()
        && slot.name().startsWith("vecraft_")) {
      throw new IllegalStateException(
          "the slot is dropped, but only its owner can drop the publication. Then repeat this command:\n  "
              + publication.dropping());
    }
    return publication.exists();
  }
}
