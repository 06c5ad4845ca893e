package io.vecraft.index.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.WordlistLoader;
import org.apache.lucene.analysis.ar.ArabicAnalyzer;
import org.apache.lucene.analysis.ar.ArabicNormalizationFilter;
import org.apache.lucene.analysis.ar.ArabicStemFilter;
import org.apache.lucene.analysis.bg.BulgarianAnalyzer;
import org.apache.lucene.analysis.bg.BulgarianStemFilter;
import org.apache.lucene.analysis.bn.BengaliAnalyzer;
import org.apache.lucene.analysis.bn.BengaliNormalizationFilter;
import org.apache.lucene.analysis.bn.BengaliStemFilter;
import org.apache.lucene.analysis.br.BrazilianAnalyzer;
import org.apache.lucene.analysis.br.BrazilianStemFilter;
import org.apache.lucene.analysis.ca.CatalanAnalyzer;
import org.apache.lucene.analysis.ckb.SoraniAnalyzer;
import org.apache.lucene.analysis.ckb.SoraniNormalizationFilter;
import org.apache.lucene.analysis.ckb.SoraniStemFilter;
import org.apache.lucene.analysis.cz.CzechAnalyzer;
import org.apache.lucene.analysis.cz.CzechStemFilter;
import org.apache.lucene.analysis.da.DanishAnalyzer;
import org.apache.lucene.analysis.de.GermanAnalyzer;
import org.apache.lucene.analysis.de.GermanLightStemFilter;
import org.apache.lucene.analysis.de.GermanNormalizationFilter;
import org.apache.lucene.analysis.el.GreekAnalyzer;
import org.apache.lucene.analysis.el.GreekLowerCaseFilter;
import org.apache.lucene.analysis.el.GreekStemFilter;
import org.apache.lucene.analysis.en.EnglishPossessiveFilter;
import org.apache.lucene.analysis.es.SpanishAnalyzer;
import org.apache.lucene.analysis.es.SpanishLightStemFilter;
import org.apache.lucene.analysis.et.EstonianAnalyzer;
import org.apache.lucene.analysis.eu.BasqueAnalyzer;
import org.apache.lucene.analysis.fa.PersianAnalyzer;
import org.apache.lucene.analysis.fa.PersianNormalizationFilter;
import org.apache.lucene.analysis.fa.PersianStemFilter;
import org.apache.lucene.analysis.fi.FinnishAnalyzer;
import org.apache.lucene.analysis.fr.FrenchAnalyzer;
import org.apache.lucene.analysis.fr.FrenchLightStemFilter;
import org.apache.lucene.analysis.ga.IrishAnalyzer;
import org.apache.lucene.analysis.gl.GalicianAnalyzer;
import org.apache.lucene.analysis.gl.GalicianStemFilter;
import org.apache.lucene.analysis.hi.HindiAnalyzer;
import org.apache.lucene.analysis.hi.HindiNormalizationFilter;
import org.apache.lucene.analysis.hi.HindiStemFilter;
import org.apache.lucene.analysis.hu.HungarianAnalyzer;
import org.apache.lucene.analysis.hy.ArmenianAnalyzer;
import org.apache.lucene.analysis.id.IndonesianAnalyzer;
import org.apache.lucene.analysis.id.IndonesianStemFilter;
import org.apache.lucene.analysis.in.IndicNormalizationFilter;
import org.apache.lucene.analysis.it.ItalianAnalyzer;
import org.apache.lucene.analysis.it.ItalianLightStemFilter;
import org.apache.lucene.analysis.lt.LithuanianAnalyzer;
import org.apache.lucene.analysis.lv.LatvianAnalyzer;
import org.apache.lucene.analysis.lv.LatvianStemFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.ne.NepaliAnalyzer;
import org.apache.lucene.analysis.nl.DutchAnalyzer;
import org.apache.lucene.analysis.no.NorwegianAnalyzer;
import org.apache.lucene.analysis.pt.PortugueseAnalyzer;
import org.apache.lucene.analysis.pt.PortugueseLightStemFilter;
import org.apache.lucene.analysis.ro.RomanianAnalyzer;
import org.apache.lucene.analysis.ro.RomanianNormalizationFilter;
import org.apache.lucene.analysis.ru.RussianAnalyzer;
import org.apache.lucene.analysis.snowball.SnowballFilter;
import org.apache.lucene.analysis.sr.SerbianAnalyzer;
import org.apache.lucene.analysis.sr.SerbianNormalizationFilter;
import org.apache.lucene.analysis.sv.SwedishAnalyzer;
import org.apache.lucene.analysis.ta.TamilAnalyzer;
import org.apache.lucene.analysis.te.TeluguAnalyzer;
import org.apache.lucene.analysis.te.TeluguNormalizationFilter;
import org.apache.lucene.analysis.te.TeluguStemFilter;
import org.apache.lucene.analysis.th.ThaiAnalyzer;
import org.apache.lucene.analysis.tr.ApostropheFilter;
import org.apache.lucene.analysis.tr.TurkishAnalyzer;
import org.apache.lucene.analysis.tr.TurkishLowerCaseFilter;
import org.apache.lucene.analysis.util.ElisionFilter;
import org.tartarus.snowball.SnowballStemmer;
import org.tartarus.snowball.ext.ArmenianStemmer;
import org.tartarus.snowball.ext.BasqueStemmer;
import org.tartarus.snowball.ext.CatalanStemmer;
import org.tartarus.snowball.ext.DanishStemmer;
import org.tartarus.snowball.ext.DutchStemmer;
import org.tartarus.snowball.ext.EnglishStemmer;
import org.tartarus.snowball.ext.EstonianStemmer;
import org.tartarus.snowball.ext.FinnishStemmer;
import org.tartarus.snowball.ext.HungarianStemmer;
import org.tartarus.snowball.ext.IrishStemmer;
import org.tartarus.snowball.ext.LithuanianStemmer;
import org.tartarus.snowball.ext.NepaliStemmer;
import org.tartarus.snowball.ext.NorwegianStemmer;
import org.tartarus.snowball.ext.RomanianStemmer;
import org.tartarus.snowball.ext.RussianStemmer;
import org.tartarus.snowball.ext.SerbianStemmer;
import org.tartarus.snowball.ext.SwedishStemmer;
import org.tartarus.snowball.ext.TamilStemmer;
import org.tartarus.snowball.ext.TurkishStemmer;

/**
 * The steps of a {@link Chain} that depend on the language, in their order. They are the filters of
 * Lucene's analyser for it. Stemmers have state, so each chain needs its own rules.
 *
 * @param affixes removes what an apostrophe attaches to a word
 * @param folding gives the spelling that the stop words have
 */
record LanguageRules(
    UnaryOperator<TokenStream> affixes,
    UnaryOperator<TokenStream> folding,
    CharArraySet stopWords,
    UnaryOperator<TokenStream> stemming) {

  static LanguageRules of(Language language) {
    return switch (language) {
      // Characters and pairs need no rules, and Latin words in such texts are mostly English.
      case ENGLISH, CHINESE, JAPANESE, KOREAN ->
          new LanguageRules(
              EnglishPossessiveFilter::new,
              LowerCaseFilter::new,
              EnglishStopWords.ALL,
              s -> new SnowballFilter(new ASCIIFoldingFilter(s), new EnglishStemmer()));
      case NONE -> of(CharArraySet.EMPTY_SET, ASCIIFoldingFilter::new);
      case ARABIC ->
          of(
              ArabicAnalyzer.getDefaultStopSet(),
              s -> new ArabicStemFilter(new ArabicNormalizationFilter(s)));
      case ARMENIAN -> of(ArmenianAnalyzer.getDefaultStopSet(), snowball(new ArmenianStemmer()));
      case BASQUE -> of(BasqueAnalyzer.getDefaultStopSet(), snowball(new BasqueStemmer()));
      case BENGALI ->
          of(BengaliAnalyzer.getDefaultStopSet(), BengaliStemFilter::new)
              .folding(s ->
                  new BengaliNormalizationFilter(
                      new IndicNormalizationFilter(new LowerCaseFilter(s))));
      case BRAZILIAN -> of(BrazilianAnalyzer.getDefaultStopSet(), BrazilianStemFilter::new);
      case BULGARIAN -> of(BulgarianAnalyzer.getDefaultStopSet(), BulgarianStemFilter::new);
      case CATALAN ->
          of(CatalanAnalyzer.getDefaultStopSet(), snowball(new CatalanStemmer()))
              .eliding("d l m n s t");
      case CZECH -> of(CzechAnalyzer.getDefaultStopSet(), CzechStemFilter::new);
      case DANISH -> of(DanishAnalyzer.getDefaultStopSet(), snowball(new DanishStemmer()));
      case DUTCH -> of(DutchAnalyzer.getDefaultStopSet(), snowball(new DutchStemmer()));
      case ESTONIAN -> of(EstonianAnalyzer.getDefaultStopSet(), snowball(new EstonianStemmer()));
      case FINNISH -> of(FinnishAnalyzer.getDefaultStopSet(), snowball(new FinnishStemmer()));
      case FRENCH ->
          of(FrenchAnalyzer.getDefaultStopSet(), FrenchLightStemFilter::new)
              .eliding("c d j l m n qu s t jusqu lorsqu puisqu quoiqu");
      case GALICIAN -> of(GalicianAnalyzer.getDefaultStopSet(), GalicianStemFilter::new);
      case GERMAN ->
          of(
              GermanAnalyzer.getDefaultStopSet(),
              s -> new GermanLightStemFilter(new GermanNormalizationFilter(s)));
      case GREEK ->
          of(GreekAnalyzer.getDefaultStopSet(), GreekStemFilter::new)
              .folding(GreekLowerCaseFilter::new);
      case HINDI ->
          of(HindiAnalyzer.getDefaultStopSet(), HindiStemFilter::new)
              .folding(s ->
                  new HindiNormalizationFilter(
                      new IndicNormalizationFilter(new LowerCaseFilter(s))));
      case HUNGARIAN -> of(HungarianAnalyzer.getDefaultStopSet(), snowball(new HungarianStemmer()));
      case INDONESIAN -> of(IndonesianAnalyzer.getDefaultStopSet(), IndonesianStemFilter::new);
      case IRISH ->
          of(IrishAnalyzer.getDefaultStopSet(), snowball(new IrishStemmer())).eliding("b d m");
      case ITALIAN ->
          of(ItalianAnalyzer.getDefaultStopSet(), ItalianLightStemFilter::new)
              .eliding(
                  "c d l m s t v un gl all dall dell nell sull coll pell agl dagl degl negl sugl");
      case LATVIAN -> of(LatvianAnalyzer.getDefaultStopSet(), LatvianStemFilter::new);
      case LITHUANIAN ->
          of(LithuanianAnalyzer.getDefaultStopSet(), snowball(new LithuanianStemmer()));
      case NEPALI ->
          of(NepaliAnalyzer.getDefaultStopSet(), snowball(new NepaliStemmer()))
              .folding(s -> new IndicNormalizationFilter(new LowerCaseFilter(s)));
      case NORWEGIAN -> of(NorwegianAnalyzer.getDefaultStopSet(), snowball(new NorwegianStemmer()));
      case PERSIAN ->
          of(PersianAnalyzer.getDefaultStopSet(), PersianStemFilter::new)
              .folding(s ->
                  new PersianNormalizationFilter(
                      new ArabicNormalizationFilter(new LowerCaseFilter(s))));
      case PORTUGUESE -> of(PortugueseAnalyzer.getDefaultStopSet(), PortugueseLightStemFilter::new);
      case ROMANIAN ->
          of(RomanianAnalyzer.getDefaultStopSet(), snowball(new RomanianStemmer()))
              .folding(s -> new RomanianNormalizationFilter(new LowerCaseFilter(s)));
      case RUSSIAN -> of(RussianAnalyzer.getDefaultStopSet(), snowball(new RussianStemmer()));
      case SERBIAN ->
          of(
              SerbianAnalyzer.getDefaultStopSet(),
              s -> new SerbianNormalizationFilter(new SnowballFilter(s, new SerbianStemmer())));
      case SORANI ->
          of(SoraniAnalyzer.getDefaultStopSet(), SoraniStemFilter::new)
              .folding(s -> new LowerCaseFilter(new SoraniNormalizationFilter(s)));
      case SPANISH -> of(SpanishAnalyzer.getDefaultStopSet(), SpanishLightStemFilter::new);
      case SWEDISH -> of(SwedishAnalyzer.getDefaultStopSet(), snowball(new SwedishStemmer()));
      case TAMIL ->
          of(TamilAnalyzer.getDefaultStopSet(), snowball(new TamilStemmer()))
              .folding(s -> new IndicNormalizationFilter(new LowerCaseFilter(s)));
      case TELUGU ->
          of(TeluguAnalyzer.getDefaultStopSet(), TeluguStemFilter::new)
              .folding(s ->
                  new TeluguNormalizationFilter(
                      new IndicNormalizationFilter(new LowerCaseFilter(s))));
      case THAI -> of(ThaiAnalyzer.getDefaultStopSet(), s -> s);
      case TURKISH ->
          new LanguageRules(
              ApostropheFilter::new,
              TurkishLowerCaseFilter::new,
              TurkishAnalyzer.getDefaultStopSet(),
              snowball(new TurkishStemmer()));
    };
  }

  private static LanguageRules of(CharArraySet stopWords, UnaryOperator<TokenStream> stemming) {
    return new LanguageRules(s -> s, LowerCaseFilter::new, stopWords, stemming);
  }

  private static UnaryOperator<TokenStream> snowball(SnowballStemmer stemmer) {
    return s -> new SnowballFilter(s, stemmer);
  }

  private LanguageRules folding(UnaryOperator<TokenStream> other) {
    return new LanguageRules(affixes, other, stopWords, stemming);
  }

  private LanguageRules eliding(String articles) {
    var set = new CharArraySet(List.of(articles.split(" ", -1)), true);
    return new LanguageRules(s -> new ElisionFilter(s, set), folding, stopWords, stemming);
  }

  /**
   * Snowball's list. Lucene's own lacks "what", "how" and "does": these are rare in documents, so
   * they would weigh much in every question.
   */
  private static final class EnglishStopWords {
    static final CharArraySet ALL = read();

    private static CharArraySet read() {
      try (InputStream in = SnowballFilter.class.getResourceAsStream("english_stop.txt")) {
        return WordlistLoader.getSnowballWordSet(Objects.requireNonNull(in, "english_stop.txt"));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
