package io.vecraft.edge.body;

import com.google.protobuf.Message;
import io.vecraft.edge.call.Checks;
import io.vecraft.index.text.Analysis;
import io.vecraft.proto.journal.Synonyms;
import java.util.List;

/** The synonyms of a definition or a search: lists of texts that mean the same. */
final class SynonymRules {
  private static final int RULES_MAX = 10_000;
  private static final int MEMBERS_MAX = 64;
  private static final int MEMBER_CHARS_MAX = 128;

  /** Every process has the definition, and every change of it writes all rules again. */
  private static final int BYTES_MAX = 256 << 10;

  private static final Type<List<List<String>>> LISTS =
      Shapes.list(Shapes.list(Types.STRING, MEMBERS_MAX, "synonyms in a rule"), RULES_MAX, "rules");

  static final Type<Synonyms> TYPE =
      Type.of(LISTS.schema(), (in, bodies) -> checked(in.path(), LISTS.json().read(in, bodies)))
          .inMessages(Message.class, (given, _, path) -> checked(path, lists(given)))
          .named("Synonyms");

  private SynonymRules() {}

  private static List<List<String>> lists(Message given) {
    var message = (io.vecraft.proto.api.Synonyms) given;
    return message.getRulesList().stream().map(rule -> List.copyOf(rule.getWordsList())).toList();
  }

  private static Synonyms checked(String path, List<List<String>> rules) {
    if (rules.size() > RULES_MAX) {
      throw Shapes.tooMany(RULES_MAX, "rules", path);
    }
    var builder = Synonyms.newBuilder();
    rules.forEach(rule -> builder.addRulesBuilder().addAllWords(rule));
    Synonyms synonyms = builder.build();
    if (synonyms.getSerializedSize() > BYTES_MAX) {
      throw Shapes.tooMany(BYTES_MAX, "bytes of synonyms", path);
    }
    for (int i = 0; i < rules.size(); i++) {
      checkRule(rules.get(i), path + "[" + i + "]");
    }
    return synonyms;
  }

  private static void checkRule(List<String> rule, String path) {
    if (rule.size() > MEMBERS_MAX) {
      throw Shapes.tooMany(MEMBERS_MAX, "synonyms in a rule", path);
    }
    if (rule.size() < 2) {
      throw Checks.invalid(
          "a rule needs two or more texts, such as [\"tv\", \"television\"]", path);
    }
    for (int i = 0; i < rule.size(); i++) {
      String at = path + "[" + i + "]";
      if (rule.get(i).length() > MEMBER_CHARS_MAX) {
        throw Shapes.tooMany(MEMBER_CHARS_MAX, "characters in a synonym", at);
      }
      if (Analysis.DEFAULT.tokens(rule.get(i)).isEmpty()) {
        throw Checks.invalid("the synonym has no word, so it would match nothing", at);
      }
    }
  }
}
