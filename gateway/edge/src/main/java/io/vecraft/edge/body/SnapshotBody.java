package io.vecraft.edge.body;

import io.vecraft.edge.admin.Archives.NewSnapshot;
import io.vecraft.edge.call.Checks;
import java.time.Duration;

/** Snapshots that are to be created. */
public final class SnapshotBody {
  /** The longest window of an archive. */
  private static final long KEEP_SECONDS_MAX = Duration.ofDays(3_650).toSeconds();

  private final Bodies bodies;

  public SnapshotBody(Bodies bodies) {
    this.bodies = bodies;
  }

  /** The fields, and their values while they are read. */
  public static final class Parts {
    private static final Type<String> NAME =
        Type.ofText(
            Schemas.ref("SnapshotName"), (name, checks, path) -> Checks.snapshot(name, path));

    public static final Table<Parts> TABLE =
        new Table<Parts>("SnapshotRequest")
            .example("{\"name\": \"before-migration\", \"keep_s\": 2592000}")
            .field(
                "name",
                NAME,
                (p, v) -> p.name = v,
                "Without one, the server makes one of the moment")
            .field("at", Types.MOMENT, (p, v) -> p.stamp = v, "The moment; missing: now")
            .field(
                "keep_s",
                Types.wholeLong(1, KEEP_SECONDS_MAX),
                (p, v) -> p.keepSeconds = v,
                "Seconds after which the snapshot is deleted; missing: it is kept until it is"
                    + " deleted");

    private String name = "";
    private long stamp;
    private long keepSeconds;
  }

  /** Reads a request. */
  public NewSnapshot read(byte[] body) {
    Parts p = bodies.read(body, Parts.TABLE, new Parts());
    return new NewSnapshot(p.name, p.stamp, p.keepSeconds);
  }

  /** The same rules for a snapshot that came otherwise; empty and 0 mean that it was not given. */
  public static NewSnapshot checked(String name, long stamp, long keepSeconds) {
    if (keepSeconds < 0 || keepSeconds > KEEP_SECONDS_MAX) {
      throw Checks.invalid("keep_s is between 1 and " + KEEP_SECONDS_MAX, "keep_s");
    }
    return new NewSnapshot(
        name.isEmpty() ? name : Checks.snapshot(name, "name"), stamp, keepSeconds);
  }
}
