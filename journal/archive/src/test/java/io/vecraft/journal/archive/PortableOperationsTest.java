package io.vecraft.journal.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.vecraft.journal.catalog.AccessState;
import io.vecraft.journal.catalog.Catalog;
import io.vecraft.journal.catalog.Partitions;
import io.vecraft.proto.journal.Record;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PortableOperationsTest {
  private static final Catalog EMPTY = Catalog.empty(new Partitions(1));

  @Test
  void aRestoreBringsBackNoRightPasswordOrSecret() throws TextFormat.ParseException {
    Record then =
        TextFormat.parse(
            """
            stamp: 1
            operations { put_role { role { name: 'r' permissions: 'records.read' } } }
            operations { put_identity { identity { name: 'ana' grants: 'admin' password_hash: 'old' } } }
            operations { put_identity { identity { name: 'left' } } }
            operations { put_credential { credential { id: 'rotated' sha256: 'leaked' } } }
            operations { put_key { key { id: 'restricted' } } }
            """,
            Record.class);
    Record since =
        TextFormat.parse(
            """
            stamp: 2
            operations { put_role { role { name: 'r' read_filter: '{}' } } }
            operations { put_identity { identity { name: 'ana' password_hash: 'new' } } }
            operations { delete_identity { name: 'left' } }
            operations { put_identity { identity { name: 'joined' } } }
            operations { put_credential { credential { id: 'rotated' sha256: 'fresh' } } }
            operations { revoke_key { key_id: 'restricted' } }
            operations { put_credential { credential { id: 'restricted' expires_ms: 1 } } }
            """,
            Record.class);
    AccessState later = EMPTY.apply(then).apply(since).access();
    AccessState restored =
        EMPTY.apply(new PortableOperations(Optional.of(later), true).of(then)).access();
    assertThat(restored.roles()).isEqualTo(later.roles());
    assertThat(restored.identities().values()).containsExactly(later.identities().get("ana"));
    assertThat(restored.credentials().values()).containsExactly(later.credentials().get("rotated"));
    assertThat(restored.keys()).isEmpty();
  }
}
