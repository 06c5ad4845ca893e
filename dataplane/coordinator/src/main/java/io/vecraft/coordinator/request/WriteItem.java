package io.vecraft.coordinator.request;

import io.vecraft.index.metadata.MetadataEdit;
import io.vecraft.proto.journal.NamedVector;
import io.vecraft.storage.rpc.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** One item of a write. */
public sealed interface WriteItem {
  /** Id of the record; empty where one is to be made. */
  String id();

  /** What must hold for it to have an effect. */
  Condition condition();

  /**
   * Replaces all vectors and the metadata.
   *
   * @param id 1 to 512 bytes of UTF-8; empty: one is made from the request id
   * @param vector of the collection's dimension; empty if the record has no default vector
   * @param metadata a JSON object in UTF-8; empty means {@code {}}
   * @param text what the vector was made of, or empty; it stands for the vector when a retry is
   *     compared with the first request
   * @param condition none, if absent, if present, or if version
   * @param vectors the named ones; one without a value is left out
   * @param given the vector of the request, which {@code vector} may have replaced; a retry is
   *     compared by it
   */
  record Upsert(
      String id,
      float[] vector,
      byte[] metadata,
      String text,
      Condition condition,
      List<NamedVector> vectors,
      float[] given)
      implements WriteItem {
    /** A record with the vector of its request. */
    public Upsert(
        String id,
        float[] vector,
        byte[] metadata,
        String text,
        Condition condition,
        List<NamedVector> vectors) {
      this(id, vector, metadata, text, condition, vectors, vector);
    }

    /** The same record with another vector. */
    public Upsert withVector(float[] made) {
      return new Upsert(id, made, metadata, text, condition, vectors, given);
    }

    /** The same record with the value of one of its collection's embeddings. */
    public Upsert with(NamedVector value) {
      return value.getName().isEmpty()
          ? withVector(WireBytes.floats(value.getDense()))
          : new Upsert(
              id,
              vector,
              metadata,
              text,
              condition,
              Stream.concat(
                      vectors.stream().filter(other -> !other.getName().equals(value.getName())),
                      Stream.of(value))
                  .toList(),
              given);
    }

    /** A record without named vectors. */
    public Upsert(String id, float[] vector, byte[] metadata, String text, Condition condition) {
      this(id, vector, metadata, text, condition, List.of());
    }

    public Upsert withId(String made) {
      return new Upsert(made, vector, metadata, text, condition, vectors, given);
    }
  }

  /**
   * Changes the metadata and single vectors of a record that exists.
   *
   * @param id of the record
   * @param metadata a JSON object in UTF-8; empty means {@code {}}
   * @param condition none or if version
   * @param vectors replace those of the same names, where {@code ""} is the default vector; one
   *     without a value removes it
   * @param edit what is done with {@code metadata}
   */
  record Patch(
      String id, byte[] metadata, Condition condition, List<NamedVector> vectors, MetadataEdit edit)
      implements WriteItem {
    /** A patch whose keys merge. */
    public Patch(String id, byte[] metadata, Condition condition, List<NamedVector> vectors) {
      this(id, metadata, condition, vectors, MetadataEdit.MERGE);
    }

    /** The same change for another record or under another condition. */
    public Patch of(String otherId, Condition other) {
      return new Patch(otherId, metadata, other, vectors, edit);
    }

    /** The same change with other vectors. */
    public Patch withVectors(List<NamedVector> others) {
      return new Patch(id, metadata, condition, others, edit);
    }

    /** The text that it gives its record. */
    public Optional<String> text() {
      return edit.at().isEmpty() ? RecordText.in(metadata) : Optional.empty();
    }

    /** Whether the text of its record may be another one afterwards, or gone. */
    public boolean touchesText() {
      if (edit.remove().stream().anyMatch(RecordText::isIn)) {
        return true;
      }
      return edit.at()
          .map(RecordText::isIn)
          .orElseGet(() -> edit.replace() || RecordText.hasField(metadata));
    }

    /** A patch of the metadata alone. */
    public Patch(String id, byte[] metadata, Condition condition) {
      this(id, metadata, condition, List.of());
    }
  }

  /**
   * A patch as it was prepared for one version of its record: a retry of the request is compared by
   * what was asked for.
   *
   * @param asked what the client wants
   * @param written what does that to the one version: a patch or an upsert that holds for it alone
   */
  record Pinned(Patch asked, WriteItem written) implements WriteItem {
    public Pinned {
      if (!written.condition().conditional() || written instanceof Pinned) {
        throw new IllegalArgumentException("holds for any version: " + written.id());
      }
    }

    @Override
    public String id() {
      return asked.id();
    }

    @Override
    public Condition condition() {
      return written.condition();
    }
  }

  /**
   * Deletes a record.
   *
   * @param id of the record
   * @param condition none or if version
   */
  record Delete(String id, Condition condition) implements WriteItem {}
}
