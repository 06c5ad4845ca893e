package io.vecraft.program.follow;

import java.sql.SQLException;
import java.util.Optional;

/**
 * The publication of a slot's name, as PostgreSQL has it now.
 *
 * @param hasTable whether it publishes the followed table
 * @param hasOthers whether it publishes anything else
 * @param mayChange whether the user may alter it, or create it if it is missing
 */
record Publication(
    String name,
    Origin origin,
    boolean exists,
    boolean hasTable,
    boolean hasOthers,
    boolean mayChange) {
  /** Who has made it. The follower changes only its own. */
  enum Origin {
    OWN,
    GIVEN,
    /** Given with a list of columns. A replacement by the follower would publish the others. */
    LIMITED
  }

  /**
   * @param known the origin, if a publication of this name has been used before
   */
  static Publication read(Sql sql, String name, long table, Optional<Origin> known)
      throws SQLException {
    return sql.list(
            """
            SELECT p.oid IS NOT NULL, puballtables OR bool_or(prrelid = ?::oid),
              puballtables OR bool_or(prrelid <> ?::oid) OR EXISTS (SELECT FROM pg_publication_namespace WHERE pnpubid = p.oid),
              coalesce(pg_has_role(pubowner, 'USAGE'), has_database_privilege(current_database(), 'CREATE')), bool_or(prattrs IS NOT NULL)
            FROM (SELECT) one LEFT JOIN pg_publication p ON pubname = ? LEFT JOIN pg_publication_rel ON prpubid = p.oid GROUP BY p.oid, puballtables, pubowner\
            """,
            row -> {
              boolean exists = row.getBoolean(1);
              boolean hasTable = row.getBoolean(2);
              Origin origin =
                  !exists || known.equals(Optional.of(Origin.OWN)) ? Origin.OWN : Origin.GIVEN;
              boolean isLimited =
                  row.getBoolean(5) || (!hasTable && known.equals(Optional.of(Origin.LIMITED)));
              return new Publication(
                  name,
                  isLimited ? Origin.LIMITED : origin,
                  exists,
                  hasTable,
                  row.getBoolean(3),
                  row.getBoolean(4));
            },
            table,
            table,
            name)
        .getFirst();
  }

  /** Whether dropping it takes nothing from another program. */
  boolean isDisposable() {
    return exists && origin == Origin.OWN && !hasOthers && mayChange;
  }

  /** Whether PostgreSQL refuses the application's updates of the table, because it is published. */
  boolean blocksUpdates(Sql sql, long table) throws SQLException {
    return hasTable
        && sql.holds("SELECT %s = '{}' FROM %s c".formatted(Table.IDENTITY, Table.LEAVES), table);
  }

  /** The statement that adds the table, and leaves all others. */
  String adding(Table table) {
    return (exists ? "ALTER PUBLICATION %s ADD TABLE %s;" : "CREATE PUBLICATION %s FOR TABLE %s;")
        .formatted(Sql.quote(name), table.name);
  }

  String dropping() {
    return "DROP PUBLICATION IF EXISTS " + Sql.quote(name) + ";";
  }
}
