package io.vecraft.index.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The operators on texts, arrays, ids and places: their forms, errors, limits and edge cases. */
class FilterOperatorsTest {
  /** JSON with single quotes, which reads better here. */
  private static Filter json(String text) {
    return FilterParser.fromJson(text.replace('\'', '"'));
  }

  private static boolean matches(Filter filter, String metadata) {
    return FilterMatcher.of(filter, MetadataSchema.EMPTY)
        .matches(metadata.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'a':{'$prefix':'x'}}             | a LIKE 'x%'
          {'a':{'$prefix':'5%_'}}           | a like '5!%!_%%' escape '!'
          {'a':{'$prefix':'5%_'}}           | PREFIX(a, '5%_')
          {'a':{'$contains':'x\\\\y'}}      | a LIKE '%x\\y%'
          {'a':{'$contains':'%'}}           | contains(a, '%')
          {'a':{'$like':'_\\\\_'}}          | a LIKE '_\\_' ESCAPE '\\'
          {'a':{'$not':{'$like':'_x'}}}     | a NOT LIKE '_x'
          {'a.b':{'$text':'red AND (x'}}    | TEXT(a.b, 'red AND (x')
          {'text':{'$text_any':'x'}}        | text_any(text, 'x')
          {'a':{'$phrase':'x y'}}           | Phrase("a", 'x y')
          {'a':{'$empty':true}}             | a IS EMPTY
          {'a':{'$empty':false}}            | a IS NOT EMPTY
          {'a':{'$size':0}}                 | a IS EMPTY
          {'a':{'$size':{'$gt':1,'$ne':3}}} | SIZE(a) > 1 AND SIZE(a) != 3
          {'$ids':['a',100]}                | IDS('a', '100')
          {'$ids':[]}                       | IDS()
          {'$has_vector':'image'}           | HAS_VECTOR('image')
          {'$has_vector':false}             | NOT HAS_VECTOR()
          {'a':{'$null':true}}              | {"a": {"$null": true}}
          {'like':1,'escape':true}          | like = 1 AND escape
          {'empty.like':{'$prefix':''}}     | empty.like LIKE '%'
          {'size':1,'ids':{'$empty':true}}  | size = 1 AND ids IS EMPTY
          """)
  void bothFormsGiveTheSameTree(String object, String text) {
    assertThat(FilterParser.fromSql(text)).isEqualTo(json(object));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'a':{'$text':1}}                          | a.$text             | needs a text
          {'a':{'$prefix':'\\ud800'}}                | a.$prefix           | half surrogate
          {'a':{'$like':'x\\\\'}}                    | a.$like             | must be followed by
          {'a':{'$except':1}}                        | a.$except           | needs an array
          {'a':{'$empty':1}}                         | a.$empty            | true or false
          {'a':{'$size':-1}}                         | a.$size             | whole number
          {'a':{'$size':{'$gt':1.5}}}                | a.$size.$gt         | whole number
          {'a':{'$size':{'$in':[1]}}}                | a.$size.$in         | compared by
          {'a':{'$elem_match':[1]}}                  | a.$elem_match       | is an object
          {'a':{'$elem_match':{'$ids':['x']}}}       | a.$elem_match.$ids  | not to an element
          {'$ids':'a'}                               | $ids                | needs an array
          {'$ids':['a',null]}                        | $ids[1]             | text or a whole number
          {'$ids':[1e999]}                           | $ids[0]             | text or a whole number
          {'$has_vector':1}                          | $has_vector         | name of a vector
          {'$text':'x'}                              | $text               | in place of a field
          {'$at_least':[{'a':1}]}                    | $at_least           | a number n
          {'$at_least':{'n':2,'of':[{'a':1}]}}       | $at_least.n         | from 1 to 1
          {'a':{'$geo':{'center':{}}}}               | a.$geo              | center and radius_m
          {'a':{'$geo':{'center':[1,2],'radius_m':1}}} | a.$geo.center     | lat from -90 to 90
          {'a':{'$geo':{'center':{'lat':1,'lon':1},'radius_m':-1}}} | a.$geo | 0 or more meters
          {'a':{'$geo':{'box':{'south':2,'north':1,'west':0,'east':0}}}} | a.$geo | above north
          {'a':{'$geo':{'box':{'south':0,'north':91,'west':0,'east':0}}}} | a.$geo | latitude 91
          {'a':{'$geo':{'polygon':[{'lat':1,'lon':1}]}}} | a.$geo          | at least 3
          {'a':{'$geo':{'polygon':[{'lat':80,'lon':0},{'lat':80,'lon':120},{'lat':80,'lon':-120}]}}} | a.$geo | a pole
          """)
  void errorsOfAnObjectNameThePlaceAndTheRemedy(String object, String place, String remedy) {
    FilterException error = catchThrowableOfType(FilterException.class, () -> json(object));
    assertThat(error).hasMessageContaining(remedy);
    assertThat(error.position()).isEqualTo(place);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          a LIKE 5                | 8  | expected a text in single quotes
          a NOT LIKE "x%"         | 12 | expected a text in single quotes
          a LIKE 'x' ESCAPE ''    | 19 | exactly one character
          a LIKE '!x' ESCAPE '!'  | 8  | ! must be followed by %, _ or itself
          a IS EMPTY b            | 12 | expected AND, OR or the end
          like 5                  | 6  | expected =, !=
          lower(a) = 'x'          | 1  | unknown function lower
          TEXT('x', a)            | 1  | write TEXT(field, 'text')
          TEXT(a 'x')             | 8  | expected a comma
          TEXT(a, 'x') = FALSE    | 1  | write TEXT(field, 'text')
          SIZE(a)                 | 1  | write SIZE(field) >= 2
          SIZE(a) = 'x'           | 11 | whole number
          IDS(a)                  | 1  | write IDS('a', 'b')
          HAS_VECTOR(image)       | 1  | write HAS_VECTOR('name')
          """)
  void errorsOfATextNameTheColumnAndTheRemedy(String text, int column, String remedy) {
    FilterException error =
        catchThrowableOfType(FilterException.class, () -> FilterParser.fromSql(text));
    assertThat(error).hasMessageContaining(remedy);
    assertThat(error.position()).isEqualTo("line 1, column " + column);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 10})
  void limitsAreRefusedByName(int times) {
    String point = "{'lat':1,'lon':1}";
    Map.of(
            "{'$ids':[1" + ",1".repeat(10_000 * times) + "]}", "at most 10000",
            "{'a':{'$except':[1" + ",1".repeat(10_000 * times) + "]}}", "at most 10000",
            "{'a':{'$contains':'x" + "x".repeat(1_024 * times) + "'}}", "at most 1024",
            "{'a':{'$text':'x" + "x".repeat(65_536 * times) + "'}}", "more than 65536 characters",
            "{'a':{'$geo':{'polygon':[" + (point + ",").repeat(10_000 * times) + point + "]}}}",
                "more than 10000 points",
            "{'$at_least':{'n':1,'of':[{}" + ",{'a':1}".repeat(1_000 * times) + "]}}",
                "more than 1000 conditions",
            "{'a':{'$elem_match':".repeat(17 * times) + "{}" + "}}".repeat(17 * times),
                "nests deeper than 32")
        .forEach((object, limit) ->
            assertThatThrownBy(() -> json(object))
                .isInstanceOf(FilterException.class)
                .hasMessageContaining(limit));
  }

  @Test
  void patternsWithLongRunsMatchAsRegularExpressionsDo() {
    long seed = Long.getLong("vecraft.seed", 1);
    var random = new Random(seed);
    int matching = 0;
    for (int round = 0; round < 1_000; round++) {
      List<String> text =
          Stream.generate(() -> random.nextInt(9) > 0 ? "a" : "\uD83D\uDE00")
              .limit(random.nextInt(300))
              .toList();
      // The pattern is the text with wildcards in place of some parts, and perhaps one change.
      var pattern = new StringBuilder();
      int changed = random.nextInt(2 * text.size() + 1);
      for (int i = 0; i < text.size(); i++) {
        if (random.nextInt(90) == 0) {
          pattern.append('%');
          i += random.nextInt(5);
        } else {
          pattern.append(
              i == changed ? "\uD83D\uDE00" : random.nextInt(60) == 0 ? "_" : text.get(i));
        }
      }
      String whole = text.stream().collect(Collectors.joining());
      boolean expected = whole.matches(pattern.toString().replace("_", ".").replace("%", ".*"));
      assertThat(new LikePattern(pattern.toString()).matches(whole))
          .as("seed %d: %s on %s", seed, pattern, whole)
          .isEqualTo(expected);
      matching += expected ? 1 : 0;
    }
    assertThat(matching).isBetween(300, 900);
  }

  /** Backtracking would not end here. */
  @Test
  void aPatternThatAlmostMatchesEverywhereIsDecided() {
    String text = "a".repeat(1 << 20);
    assertThat(new LikePattern("%a".repeat(10_000) + "%b%").matches(text)).isFalse();
    assertThat(new LikePattern("%" + "a_".repeat(100) + "b%").matches(text)).isFalse();
    assertThat(new LikePattern("%" + "a".repeat(1_023) + "b%").matches("a".repeat(9_999) + "b"))
        .isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'box':{'south':0,'north':1,'west':170,'east':180}}  | {'lat':1,'lon':-180}          | true
          {'box':{'south':0,'north':1,'west':170,'east':-170}} | {'lat':1,'lng':-175}          | true
          {'box':{'south':0,'north':1,'west':170,'east':-170}} | {'lat':1,'lon':0}             | false
          {'box':{'south':0,'north':1,'west':-180,'east':180}} | {'latitude':0,'longitude':9}  | true
          {'box':{'south':0,'north':1,'west':5,'east':9}}      | {'type':'Point','coordinates':[9,1]} | true
          {'box':{'south':0,'north':1,'west':0,'east':9}}      | {'lat':'1','lon':1}           | false
          {'box':{'south':0,'north':1,'west':0,'east':9}}      | [1,1]                         | false
          {'center':{'lat':0,'lon':179.5},'radius_m':111196}   | {'lat':0,'lon':-179.5}        | true
          {'center':{'lat':0,'lon':179.5},'radius_m':111194}   | {'lat':0,'lon':-179.5}        | false
          {'center':{'lat':0,'lon':180},'radius_m':0}          | {'lat':0,'lon':-180}          | true
          {'center':{'lat':89.9,'lon':0},'radius_m':23000}     | {'lat':89.9,'lon':180}        | true
          """)
  void areasHaveTheirBordersAndCrossTheDateLine(String area, String point, boolean expected) {
    assertThat(matches(json("{'a':{'$geo':" + area + "}}"), "{'a':" + point + "}"))
        .isEqualTo(expected);
  }

  private static List<GeoPoint> square(double west, double east, double lat) {
    return List.of(
        new GeoPoint(-lat, west),
        new GeoPoint(-lat, east),
        new GeoPoint(lat, east),
        new GeoPoint(lat, west));
  }

  @Test
  void aPolygonHasItsEdgesAndThoseOfItsHoles() {
    var frame = new GeoArea.Polygon(List.of(square(170, -170, 10), square(-175, 175, 5))).compile();
    assertThat(
            List.of(
                new GeoPoint(10, 180),
                new GeoPoint(0, -170),
                new GeoPoint(5, -180),
                new GeoPoint(-10, 170)))
        .allMatch(frame);
    assertThat(
            List.of(
                new GeoPoint(0, 180),
                new GeoPoint(0, -176),
                new GeoPoint(0, 0),
                new GeoPoint(10, 169)))
        .noneMatch(frame);
    var band = new GeoArea.Polygon(List.of(square(-180, 180, 10))).compile();
    assertThat(List.of(new GeoPoint(0, 0), new GeoPoint(0, 180))).allMatch(band);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'$elem_match':{'$gt':1,'$lt':3}}             | [0, 4]                 | false
          {'$elem_match':{'$gt':1,'$lt':3}}             | [ 0 , 2.5e0 ]          | true
          {'$elem_match':{'$not':{'$gt':1}}}            | [2, 1]                 | true
          {'$elem_match':{'$not':{'b':1}}}              | [2, {'b':1}]           | false
          {'$elem_match':{'$or':[{'b':1},{'c':1}]}}     | [{'c':1}]              | true
          {'$elem_match':{}}                            | [1, null]              | false
          {'$elem_match':{'$elem_match':{'$eq':'ü'}}}   | [['x'], ['y', 'ü']]    | true
          {'$elem_match':{'b':{'$elem_match':{'c':1}}}} | {'b':[{'c':2},{'c':1}]} | true
          """)
  void oneElementMustMeetAllConditions(String operator, String value, boolean expected) {
    assertThat(matches(json("{'a':" + operator + "}"), "{'z':0, 'a' : " + value + " }"))
        .isEqualTo(expected);
  }

  @Test
  void aRecordWithoutMetadataIsEmptyAndNotNull() {
    assertThat(matches(json("{'a':{'$empty':true,'$null':false}}"), "")).isTrue();
  }

  @Test
  void listsOfIdsDifferInTheTextThatDigestsAreMadeOf() {
    assertThat(new Filter.Ids(List.of("a, b")))
        .doesNotHaveToString(new Filter.Ids(List.of("a", "b")).toString());
  }

  @Test
  void operatorsThatCannotMatchADeclaredTypeGetARemark() {
    MetadataSchema schema = MetadataSchema.of(Map.of("n", "integer", "t", "datetime"));
    Filter filter =
        json(
            "{'n':{'$prefix':'1','$text':'1','$except':['x'],'$elem_match':{'a':1}},"
                + "'items':{'$elem_match':{'n':'x','t':'no time'}}}");
    assertThat(TypedFilter.of(filter, schema::type).remarks())
        .map(remark ->
            remark.replace("field n is declared integer, but the filter compares it with ", ""))
        .containsExactly(
            "a pattern: use a number",
            "words: use a number",
            "the text \"x\": use a number",
            "an object: use a number");
  }
}
