package io.vecraft.index.filter;

import io.vecraft.index.filter.Filter.Compare;
import io.vecraft.index.filter.Filter.Exists;
import io.vecraft.index.filter.Filter.In;
import io.vecraft.index.filter.Filter.Not;
import io.vecraft.index.filter.Filter.Operator;
import io.vecraft.index.filter.Filter.Value;
import io.vecraft.index.filter.Filter.Words.Match;
import io.vecraft.index.filter.grammar.FilterGrammarBaseVisitor;
import io.vecraft.index.filter.grammar.FilterGrammarLexer;
import io.vecraft.index.filter.grammar.FilterGrammarParser;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.antlr.v4.runtime.CharStreams;
import org.antlr.v4.runtime.CommonTokenStream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.ParseTree;

/** Reads one filter from SQL-like text. */
final class SqlFilterReader extends FilterGrammarBaseVisitor<Filter> {
  private final FilterBudget budget = new FilterBudget();
  private int depth = 1;

  Filter read(String text) {
    if (text.length() > FilterBudget.TEXT_CHARS_MAX) {
      throw new FilterException(
          "the filter has more than " + FilterBudget.TEXT_CHARS_MAX + " characters", "");
    }
    FilterGrammarLexer lexer = new FilterGrammarLexer(CharStreams.fromString(text));
    lexer.removeErrorListeners();
    lexer.addErrorListener(new SqlSyntaxError());
    CommonTokenStream tokens = new CommonTokenStream(lexer);
    tokens.fill();
    checkNesting(tokens.getTokens());
    FilterGrammarParser parser = new FilterGrammarParser(tokens);
    parser.removeErrorListeners();
    parser.addErrorListener(new SqlSyntaxError());
    return visit(parser.filter());
  }

  /** The parser recurses, so depth is refused before it starts. */
  private static void checkNesting(List<Token> tokens) {
    int open = 0;
    int negations = 0;
    Deque<Integer> outer = new ArrayDeque<>();
    for (Token token : tokens) {
      switch (token.getType()) {
        case FilterGrammarLexer.LEFT -> {
          outer.push(open);
          open += 1 + negations;
          negations = 0;
        }
        case FilterGrammarLexer.RIGHT -> open = outer.isEmpty() ? 0 : outer.pop();
        case FilterGrammarLexer.NOT -> negations++;
        default -> negations = 0;
      }
      if (open + negations > FilterBudget.DEPTH_MAX) {
        throw new FilterException(
            "the filter nests deeper than " + FilterBudget.DEPTH_MAX, position(token));
      }
    }
  }

  @Override
  public Filter visitFilter(FilterGrammarParser.FilterContext context) {
    return visit(context.disjunction());
  }

  @Override
  public Filter visitDisjunction(FilterGrammarParser.DisjunctionContext context) {
    return parts(context, context.conjunction(), false);
  }

  @Override
  public Filter visitConjunction(FilterGrammarParser.ConjunctionContext context) {
    return parts(context, context.negation(), true);
  }

  private Filter parts(
      ParserRuleContext context, List<? extends ParserRuleContext> parts, boolean all) {
    if (parts.size() == 1) {
      return visit(parts.getFirst());
    }
    budget.level(depth, position(context.getStart()));
    depth++;
    List<Filter> filters = new ArrayList<>(parts.size());
    for (ParserRuleContext part : parts) {
      filters.add(visit(part));
    }
    depth--;
    return all ? Filters.and(filters) : Filters.or(filters);
  }

  @Override
  public Filter visitNot(FilterGrammarParser.NotContext context) {
    budget.level(depth, position(context.getStart()));
    depth++;
    Filter part = visit(context.negation());
    depth--;
    return new Not(part);
  }

  @Override
  public Filter visitPlain(FilterGrammarParser.PlainContext context) {
    return visit(context.predicate());
  }

  @Override
  public Filter visitGroup(FilterGrammarParser.GroupContext context) {
    return visit(context.disjunction());
  }

  @Override
  public Filter visitCompare(FilterGrammarParser.CompareContext context) {
    budget.condition(depth, position(context.getStart()));
    FieldPath field = field(context.field());
    Value value = value(context.literal());
    return compared(context.comparison(), operator -> new Compare(field, operator, value));
  }

  private static Filter compared(
      FilterGrammarParser.ComparisonContext comparison, Function<Operator, Filter> condition) {
    return switch (comparison.getStart().getType()) {
      case FilterGrammarParser.EQ -> condition.apply(Operator.EQ);
      case FilterGrammarParser.NE -> new Not(condition.apply(Operator.EQ));
      case FilterGrammarParser.LT -> condition.apply(Operator.LT);
      case FilterGrammarParser.LE -> condition.apply(Operator.LTE);
      case FilterGrammarParser.GT -> condition.apply(Operator.GT);
      default -> condition.apply(Operator.GTE);
    };
  }

  @Override
  public Filter visitLike(FilterGrammarParser.LikeContext context) {
    budget.condition(depth, position(context.getStart()));
    int escape = LikePattern.NO_ESCAPE;
    if (context.escape != null) {
      int[] points = unquoted(context.escape.getText()).codePoints().toArray();
      if (points.length != 1) {
        throw new FilterException("ESCAPE needs exactly one character", position(context.escape));
      }
      escape = points[0];
    }
    String pattern = unquoted(context.pattern.getText());
    Filter like = budget.like(field(context.field()), pattern, escape, position(context.pattern));
    return context.NOT() == null ? like : new Not(like);
  }

  @Override
  public Filter visitCall(FilterGrammarParser.CallContext context) {
    String at = position(context.getStart());
    budget.condition(depth, at);
    var call = new Call(context, context.NAME().getText().toUpperCase(Locale.ROOT), at);
    return switch (call.name) {
      case "TEXT" -> call.onText((field, text) -> budget.words(field, Match.ALL, text, at));
      case "TEXT_ANY" -> call.onText((field, text) -> budget.words(field, Match.ANY, text, at));
      case "PHRASE" -> call.onText((field, text) -> budget.words(field, Match.PHRASE, text, at));
      case "PREFIX" -> call.onText((field, text) -> budget.prefix(field, text, at));
      case "CONTAINS" -> call.onText((field, text) -> budget.contains(field, text, at));
      case "SIZE" -> size(call);
      case "IDS" -> ids(call);
      case "HAS_VECTOR" -> {
        boolean named = call.has(1, false) && call.isText(0);
        call.require(named || call.has(0, false), "('name') or HAS_VECTOR()");
        yield new Filter.HasVector(named ? budget.text(call.text(0), at).text() : "");
      }
      default ->
          throw new FilterException(
              "unknown function " + FilterBudget.shortened(context.NAME().getText()),
              at,
              "known are TEXT, TEXT_ANY, PHRASE, PREFIX, CONTAINS, SIZE, IDS and HAS_VECTOR");
    };
  }

  private Filter size(Call call) {
    call.require(call.has(1, true) && call.isField(0), "(field) >= 2, with any comparison");
    FilterGrammarParser.LiteralContext literal = call.context.literal();
    int size = FilterBudget.count(value(literal), position(literal.getStart()));
    FieldPath field = field(call.context.argument(0).field());
    return compared(call.context.comparison(), operator -> new Filter.Size(field, operator, size));
  }

  private Filter ids(Call call) {
    List<FilterGrammarParser.ArgumentContext> arguments = call.context.argument();
    budget.values(arguments.size(), call.at);
    call.require(
        call.context.comparison() == null && arguments.stream().allMatch(a -> a.literal() != null),
        "('a', 'b')");
    return new Filter.Ids(
        arguments.stream()
            .map(id -> FilterBudget.id(value(id.literal()), position(id.getStart())))
            .toList());
  }

  /** The arguments of a function, which the grammar does not check. */
  private record Call(FilterGrammarParser.CallContext context, String name, String at) {
    boolean has(int arguments, boolean comparison) {
      return context.argument().size() == arguments && (context.comparison() != null) == comparison;
    }

    boolean isField(int argument) {
      return context.argument(argument).field() != null;
    }

    boolean isText(int argument) {
      return context.argument(argument).literal() instanceof FilterGrammarParser.TextLiteralContext;
    }

    String text(int argument) {
      return unquoted(context.argument(argument).getText());
    }

    Filter onText(BiFunction<FieldPath, String, Filter> condition) {
      require(has(2, false) && isField(0) && isText(1), "(field, 'text')");
      return condition.apply(field(context.argument(0).field()), text(1));
    }

    void require(boolean holds, String form) {
      if (!holds) {
        throw new FilterException("wrong use of " + name, at, "write " + name + form);
      }
    }
  }

  @Override
  public Filter visitMembership(FilterGrammarParser.MembershipContext context) {
    String at = position(context.getStart());
    budget.condition(depth, at);
    budget.values(context.literal().size(), at);
    List<Value> values = new ArrayList<>(context.literal().size());
    context.literal().forEach(literal -> values.add(value(literal)));
    Filter in = new In(field(context.field()), values);
    return context.NOT() == null ? in : new Not(in);
  }

  @Override
  public Filter visitNullness(FilterGrammarParser.NullnessContext context) {
    budget.condition(depth, position(context.getStart()));
    if (context.EMPTY() != null) {
      Filter empty = new Filter.Size(field(context.field()), Operator.EQ, 0);
      return context.NOT() == null ? empty : new Not(empty);
    }
    Filter exists = new Exists(field(context.field()));
    return context.NOT() == null ? new Not(exists) : exists;
  }

  @Override
  public Filter visitTruth(FilterGrammarParser.TruthContext context) {
    budget.condition(depth, position(context.getStart()));
    return new Compare(field(context.field()), Operator.EQ, new Value.Bool(true));
  }

  private static FieldPath field(FilterGrammarParser.FieldContext context) {
    List<String> keys = new ArrayList<>();
    List<FieldPath.Step> steps = new ArrayList<>();
    String at = position(context.getStart());
    try {
      for (ParseTree part : context.children) {
        if (part instanceof FilterGrammarParser.KeyContext key) {
          keys.addAll(keys(key));
        } else if (part.getText().startsWith("[")) {
          steps.add(FieldPath.Step.parse(keys.size(), part.getText()));
        }
      }
      if (keys.size() > FieldPath.KEYS_MAX) {
        throw new FilterException("a field path has more than " + FieldPath.KEYS_MAX + " keys", at);
      }
      return new FieldPath(keys, steps);
    } catch (IllegalArgumentException e) {
      throw new FilterException(String.valueOf(e.getMessage()), at);
    }
  }

  private static List<String> keys(FilterGrammarParser.KeyContext key) {
    String text = key.getText();
    return key.QUOTED() != null
        ? List.of(text.substring(1, text.length() - 1).replace("\"\"", "\""))
        : FilterBudget.field(text, position(key.getStart())).keys();
  }

  private Value value(FilterGrammarParser.LiteralContext literal) {
    String at = position(literal.getStart());
    return switch (literal) {
      case FilterGrammarParser.TextLiteralContext text ->
          budget.text(unquoted(text.TEXT().getText()), at);
      case FilterGrammarParser.NumberLiteralContext number ->
          FilterBudget.number(number.getText(), at);
      case FilterGrammarParser.TrueLiteralContext yes -> new Value.Bool(true);
      case FilterGrammarParser.FalseLiteralContext no -> new Value.Bool(false);
      case FilterGrammarParser.MomentLiteralContext moment ->
          FilterBudget.moment(unquoted(moment.TEXT().getText()), at);
      default ->
          throw new FilterException(
              "no comparison matches NULL; IS NULL asks for missing or null", at);
    };
  }

  private static String unquoted(String literal) {
    return literal.substring(1, literal.length() - 1).replace("''", "'");
  }

  private static String position(Token token) {
    return SqlSyntaxError.position(token.getLine(), token.getCharPositionInLine());
  }
}
