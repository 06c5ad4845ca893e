package io.vecraft.index.text;

import io.vecraft.index.filter.FieldPath;
import io.vecraft.index.filter.FieldWalker;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.FieldType;
import org.apache.lucene.document.NumericDocValuesField;
import org.apache.lucene.index.IndexOptions;
import org.apache.lucene.index.IndexableField;
import org.jspecify.annotations.Nullable;

/**
 * Makes the document of each row, in their order; see {@link FieldNames}. Used by one thread at a
 * time.
 */
final class RowDocuments {
  private static final FieldType TERMS = type(IndexOptions.DOCS_AND_FREQS_AND_POSITIONS, false);
  private static final FieldType SPELLINGS = type(IndexOptions.DOCS_AND_FREQS, true);
  private static final FieldType ENDED = type(IndexOptions.DOCS, true);

  private final FieldWalker walker;
  private final List<Integer> slotOfPath = new ArrayList<>();
  private final List<Slot> slots = new ArrayList<>();

  /**
   * @param sums the statistics of each field after the rows that are indexed already
   */
  RowDocuments(List<IndexedField> fields, List<FieldStatistics> sums) {
    List<FieldPath> paths = new ArrayList<>();
    for (int slot = 0; slot < fields.size(); slot++) {
      slots.add(new Slot(fields.get(slot), FieldNames.of(slot), sums.get(slot)));
      for (FieldPath path : fields.get(slot).path().asTextField()) {
        paths.add(path);
        slotOfPath.add(slot);
      }
    }
    walker = new FieldWalker(paths);
  }

  /** The document of the next row; valid until the next call. */
  List<IndexableField> next(byte[] added, byte[] ended) {
    List<List<String>> addedTexts = texts(added);
    List<List<String>> endedTexts = texts(ended);
    List<IndexableField> document = new ArrayList<>();
    for (int slot = 0; slot < slots.size(); slot++) {
      slots.get(slot).addTo(document, added, addedTexts.get(slot), endedTexts.get(slot));
    }
    return document;
  }

  private List<List<String>> texts(byte[] metadata) {
    var strings = new Strings(slots.size());
    try {
      walker.walk(metadata, strings);
      return strings.bySlot;
    } catch (IllegalArgumentException e) {
      // The gateway validates. A log must always be applicable, so such a record has no words.
      return new Strings(slots.size()).bySlot;
    }
  }

  static FieldType type(IndexOptions options, boolean omitNorms) {
    var type = new FieldType();
    type.setIndexOptions(options);
    type.setOmitNorms(omitNorms);
    type.freeze();
    return type;
  }

  private static final class Slot {
    private final Analysis analysis;
    private final FieldNames names;
    private final TokenBuffer added = new TokenBuffer();
    private final TokenBuffer changed = new TokenBuffer();
    private final @Nullable TokenBuffer spellings;
    private final @Nullable PlaceFields places;
    private long documents;
    private long tokens;

    Slot(IndexedField field, FieldNames names, FieldStatistics sums) {
      this.analysis = field.analysis();
      this.spellings = field.spellings() ? new TokenBuffer() : null;
      this.names = names;
      this.places = field.isText() ? new PlaceFields() : null;
      this.documents = sums.documents();
      this.tokens = sums.tokens();
    }

    void addTo(
        List<IndexableField> document,
        byte[] metadata,
        List<String> addedTexts,
        List<String> endedTexts) {
      if (places != null
          && addedTexts.size() == 1
          && addedTexts.getFirst().length() > PlaceFields.LENGTH_MIN) {
        added.fill(analysis, addedTexts, spellings, places.offsetsIn(addedTexts.getFirst()));
        places.addTo(document, metadata);
      } else {
        added.fill(analysis, addedTexts, spellings, _ -> {});
      }
      TokenBuffer ended = added;
      if (!endedTexts.equals(addedTexts)) {
        ended = changed;
        ended.fill(analysis, endedTexts, null, _ -> {});
      }
      if (added.size() > 0) {
        document.add(new Field(names.terms(), added, TERMS));
        documents++;
      }
      if (spellings != null && spellings.size() > 0) {
        document.add(new Field(names.spellings(), spellings, SPELLINGS));
      }
      if (ended.size() > 0) {
        document.add(new Field(names.ended(), ended, ENDED));
        documents--;
      }
      tokens += added.size() - ended.size();
      document.add(new NumericDocValuesField(names.length(), added.size()));
      document.add(new NumericDocValuesField(names.documents(), documents));
      document.add(new NumericDocValuesField(names.tokens(), tokens));
    }
  }

  /** Keeps the strings of each field; other values have no words. */
  private final class Strings implements FieldWalker.Sink {
    final List<List<String>> bySlot = new ArrayList<>();

    Strings(int slots) {
      for (int slot = 0; slot < slots; slot++) {
        bySlot.add(new ArrayList<>());
      }
    }

    @Override
    public void text(int slot, String value) {
      bySlot.get(slotOfPath.get(slot)).add(value);
    }

    @Override
    public void present(int slot) {}

    @Override
    public void integer(int slot, long value) {}

    @Override
    public void decimal(int slot, String text) {}

    @Override
    public void bool(int slot, boolean value) {}

    @Override
    public void other(int slot) {}
  }
}
