package io.vecraft.storage.shard.task;

import io.vecraft.index.text.Analysis;
import io.vecraft.index.text.Token;
import io.vecraft.proto.journal.TextField;
import io.vecraft.proto.storage.TextQuery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.StoredField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.StoredFields;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.store.ByteBuffersDirectory;

/** A Lucene index with default settings that has only ever seen some records: the reference. */
public final class FreshLucene implements AutoCloseable {
  /** The order of an answer, for ids in ASCII. */
  public static final Comparator<Hit> BEST_FIRST =
      Comparator.comparing(Hit::score).reversed().thenComparing(Hit::id);

  /** Records compare floats by their bits. */
  public record Hit(String id, float score) {}

  private final DirectoryReader reader;

  /**
   * @param records by id, the strings of each field
   */
  public FreshLucene(Map<String, TextField> fields, Map<String, Map<String, List<String>>> records)
      throws IOException {
    var directory = new ByteBuffersDirectory();
    try (var writer = new IndexWriter(directory, new IndexWriterConfig())) {
      for (var record : records.entrySet()) {
        var document = new Document();
        document.add(new StoredField("id", record.getKey()));
        fields.forEach((path, field) -> {
          Analysis analysis = Analysis.of(field.getLanguage(), field.getRevision());
          for (String text : record.getValue().getOrDefault(path, List.of())) {
            document.add(
                new org.apache.lucene.document.TextField(path, new Tokens(analysis.tokens(text))));
          }
        });
        writer.addDocument(document);
      }
    }
    reader = DirectoryReader.open(directory);
  }

  /** All records that have a term, best first. */
  public List<Hit> search(TextQuery query) throws IOException {
    var any = new BooleanQuery.Builder();
    for (TextQuery.Field field : query.getFieldsList()) {
      float weight = field.getDefinition().getWeight();
      for (String term : field.getTermsList()) {
        any.add(
            new BoostQuery(
                new TermQuery(new Term(field.getField(), term)), weight == 0 ? 1 : weight),
            BooleanClause.Occur.SHOULD);
      }
    }
    List<Hit> hits = new ArrayList<>();
    StoredFields ids = reader.storedFields();
    for (ScoreDoc hit :
        new IndexSearcher(reader).search(any.build(), reader.maxDoc() + 1).scoreDocs) {
      hits.add(new Hit(ids.document(hit.doc).get("id"), hit.score));
    }
    hits.sort(BEST_FIRST);
    return hits;
  }

  @Override
  public void close() throws IOException {
    reader.close();
  }

  private static final class Tokens extends TokenStream {
    private final CharTermAttribute term = addAttribute(CharTermAttribute.class);
    private final PositionIncrementAttribute increment =
        addAttribute(PositionIncrementAttribute.class);
    private final Iterator<Token> tokens;
    private int position = -1;

    Tokens(List<Token> tokens) {
      this.tokens = tokens.iterator();
    }

    @Override
    public boolean incrementToken() {
      if (!tokens.hasNext()) {
        return false;
      }
      Token token = tokens.next();
      clearAttributes();
      term.append(token.term());
      increment.setPositionIncrement(token.position() - position);
      position = token.position();
      return true;
    }
  }
}
