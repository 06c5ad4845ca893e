package io.vecraft.bench.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.StringField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.QueryBuilder;

/**
 * Lucene with its defaults, on mapped files. A search counts no hits and reads no ids, which is the
 * least that it can do.
 */
final class LuceneTextEngine implements TextEngine {
  private static final String ID = "id";
  private static final String FIELD = "text";

  private final Analyzer analyzer = new EnglishAnalyzer();
  private final QueryBuilder queries = new QueryBuilder(analyzer);
  private final Directory directory;
  private final IndexWriter writer;
  private DirectoryReader reader;
  private IndexSearcher searcher;

  LuceneTextEngine(Path path) throws IOException {
    directory = new MMapDirectory(path);
    writer = new IndexWriter(directory, new IndexWriterConfig(analyzer).setCommitOnClose(false));
    reader = DirectoryReader.open(writer);
    searcher = new IndexSearcher(reader);
  }

  @Override
  public void write(String id, String text, boolean isNew) throws IOException {
    List<Field> document =
        List.of(
            new StringField(ID, id, Field.Store.NO), new TextField(FIELD, text, Field.Store.NO));
    writer.updateDocument(isNew ? null : new Term(ID, id), document);
  }

  @Override
  public void refresh() throws IOException {
    DirectoryReader newer = DirectoryReader.openIfChanged(reader, writer);
    if (newer != null) {
      reader.close();
      reader = newer;
      searcher = new IndexSearcher(reader);
    }
  }

  @Override
  public List<Float> search(String words, int k) throws IOException {
    Query query = queries.createBooleanQuery(FIELD, words);
    return Arrays.stream(searcher.search(query, new TopScoreDocCollectorManager(k, k)).scoreDocs)
        .map(hit -> hit.score)
        .toList();
  }

  @Override
  public int segments() {
    return reader.leaves().size();
  }

  @Override
  public long bytes() throws IOException {
    long bytes = 0;
    for (var leaf : reader.leaves()) {
      bytes += ((SegmentReader) leaf.reader()).getSegmentInfo().sizeInBytes();
    }
    return bytes;
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(reader, writer, directory, analyzer);
  }
}
