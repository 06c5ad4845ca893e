package io.vecraft.journal.archive.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vecraft.journal.archive.Archive;
import io.vecraft.journal.archive.format.RepositoryId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keys, their files, and what a process can do without them. */
final class EncryptedStoreTest {

  private static final byte[] TEXT = "a secret".getBytes(StandardCharsets.UTF_8);

  @TempDir Path directory;
  private Path keys;
  private String first;
  private DirectoryStore raw;
  private EncryptedStore store;

  @BeforeEach
  void create() throws IOException {
    keys = directory.resolve("keys");
    first = ArchiveKeys.generate(keys).ids().getFirst();
    raw = new DirectoryStore(directory.resolve("archive"));
    store = new EncryptedStore(raw, Optional.of(keys));
    Archive.create(store, "test");
    store.put("a", TEXT);
  }

  @Test
  void anObjectOpensOnlyUnchangedAndUnderItsName() {
    byte[] object = raw.get("a");
    assertThat(object).asString().doesNotContain("secret");
    store.put("a", TEXT);
    assertThat(raw.get("a")).isNotEqualTo(object);
    assertThat(store.get("a")).isEqualTo(TEXT);
    raw.put("b", object);
    assertThat(store.get("b")).isEmpty();
    for (int at : new int[] {16, 50, 62, object.length - 1}) {
      byte[] changed = object.clone();
      changed[at] ^= 1;
      raw.put("a", changed);
      assertThat(store.get("a")).isEmpty();
    }
  }

  /** Python's package cryptography has made the object, by the description of the format. */
  @Test
  void theFormatIsTheStandardConstruction() throws IOException {
    Files.writeString(keys, "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=");
    raw.put(
        "c/known",
        Base64.getDecoder()
            .decode(
                "VkVDUkFFTjH0yGG/ygIebHNzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzc3Nzbm5ubm5ubm5ubm5u3BCr9Q9t4K/Z5kDQijJVkR/pAiSiESA+"));
    assertThat(store.get("c/known")).isEqualTo(TEXT);
  }

  @Test
  void aWrongOrMissingKeyIsNamedAndChangesNothing() throws IOException {
    Path other = directory.resolve("other");
    ArchiveKeys.generate(other);
    for (Optional<Path> file : List.of(Optional.of(other), Optional.<Path>empty())) {
      var without = new EncryptedStore(raw, file);
      var calls =
          new ArrayList<Runnable>(
              List.of(
                  () -> without.get("a"),
                  () -> without.put("a", new byte[1]),
                  () -> without.putIfAbsent("b", TEXT),
                  () -> without.delete("a"),
                  () -> Archive.create(without, "test")));
      file.ifPresent(_ -> calls.add(() -> without.adoptFirstKey("test")));
      calls.forEach(call ->
          assertThatThrownBy(call::run)
              .hasMessageContaining("encrypted with key " + first)
              .isInstanceOfSatisfying(
                  StoreException.class,
                  e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.UNAVAILABLE)));
    }
    assertThat(store.get("a")).isEqualTo(TEXT);
    assertThat(raw.list("", "", 9)).containsExactly("a", RepositoryId.NAME);
  }

  @Test
  void aNewKeyEncryptsOnceItIsAdoptedAndNeverReplacesADamagedObject() throws IOException {
    raw.put("damaged", raw.get("a"));
    String second = ArchiveKeys.generate(keys).ids().getFirst();
    assertThat(store.key()).contains(first);
    store.adoptFirstKey("test");
    assertThat(store.rekey("a", second)).isTrue();
    assertThat(store.rekey("a", second)).isFalse();
    assertThatThrownBy(() -> store.rekey("damaged", second)).hasMessageContaining("is damaged");
    Files.writeString(keys, Files.readAllLines(keys).getFirst());
    assertThat(store.get("a")).isEqualTo(TEXT);
  }

  @Test
  void aRekeyKeepsItsKeyWhileAnotherNodeAdoptsTheFormerOne() throws IOException {
    String second = ArchiveKeys.generate(keys).ids().getFirst();
    store.adoptFirstKey("test");
    Path reversed = Files.write(directory.resolve("reversed"), Files.readAllLines(keys).reversed());
    new EncryptedStore(raw, Optional.of(reversed)).adoptFirstKey("test");
    assertThat(store.rekey("a", second)).isTrue();
    Files.writeString(keys, Files.readAllLines(keys).getFirst());
    assertThat(store.get("a")).isEqualTo(TEXT);
  }

  @Test
  void aKeyFileMayComeFromAnyEditorAndIsNeverQuoted() throws IOException {
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(keys)))
        .isEqualTo("rw-------");
    String key = Files.readString(keys).strip();
    Files.writeString(keys, "\uFEFF# ours\r\n\r\n " + key + " \r\n");
    assertThat(ArchiveKeys.read(keys).ids()).containsExactly(first);
    Files.writeString(keys, "\n" + key.substring(1));
    assertThatThrownBy(() -> ArchiveKeys.read(keys))
        .hasMessageEndingWith("used: line 2 is not 32 bytes in Base64");
    assertThatThrownBy(() -> ArchiveKeys.generate(keys)).hasMessageContaining("Base64");
    assertThat(keys).hasContent("\n" + key.substring(1));
  }
}
