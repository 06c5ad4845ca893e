package io.vecraft.index.filter;

import io.vecraft.index.filter.grammar.FilterGrammarLexer;
import org.antlr.v4.runtime.BaseErrorListener;
import org.antlr.v4.runtime.RecognitionException;
import org.antlr.v4.runtime.Recognizer;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.TokenStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the first syntax error of an SQL-like filter into an exception that says what is expected.
 * That follows from the tokens before the error: the parser's own list of expected tokens is that
 * of the rule in which it looked ahead.
 */
final class SqlSyntaxError extends BaseErrorListener {
  private static final String QUOTED_NAMES =
      "a field name with other characters than letters, digits, _ and - is written in double"
          + " quotes, as in \"@id\" = 'x'";

  /** What comes next at the place of the error. */
  private enum Expected {
    FIELD("a field name"),
    OPERATOR("=, !=, <, <=, >, >=, IN, NOT IN, LIKE, NOT LIKE, IS NULL or IS NOT NULL"),
    TEXT("a text in single quotes"),
    ARGUMENT("a field name or a value"),
    OPERAND("a value: text in single quotes, a number, TRUE or FALSE"),
    LIST("a list of values in parentheses"),
    LIST_REST("a comma or a closing parenthesis"),
    NULL("NULL or NOT NULL, EMPTY or NOT EMPTY"),
    CONNECTIVE("AND, OR or the end of the filter");

    private final String text;

    Expected(String text) {
      this.text = text;
    }
  }

  @Override
  public void syntaxError(
      Recognizer<?, ?> recognizer,
      @Nullable Object offendingSymbol,
      int line,
      int charPositionInLine,
      String message,
      @Nullable RecognitionException e) {
    String at = position(line, charPositionInLine);
    throw offendingSymbol instanceof Token token
            && recognizer.getInputStream() instanceof TokenStream tokens
        ? refusal(token, tokens, at)
        : new FilterException("unexpected character", at);
  }

  static String position(int line, int charPositionInLine) {
    return "line " + line + ", column " + (charPositionInLine + 1);
  }

  private static FilterException refusal(Token token, TokenStream tokens, String at) {
    Expected expected = expected(tokens, token.getTokenIndex());
    String text = FilterBudget.shortened(token.getText());
    int type = token.getType();
    if (text.equals("'")) {
      return new FilterException("a text has no closing single quote", at);
    }
    if (text.equals("\"")) {
      return new FilterException("a field name has no closing double quote", at);
    }
    boolean name = isName(type) && type != FilterGrammarLexer.DATETIME;
    String unexpected =
        type == Token.EOF
            ? "unexpected end of filter"
            : name && (expected == Expected.OPERAND || expected == Expected.TEXT)
                ? "unexpected field name " + text
                : "unexpected " + text;
    boolean inName =
        type == FilterGrammarLexer.OTHER
            && (expected == Expected.FIELD || expected == Expected.OPERATOR);
    return new FilterException(unexpected, at, inName ? QUOTED_NAMES : "expected " + expected.text);
  }

  private static Expected expected(TokenStream tokens, int at) {
    if (at == 0) {
      return Expected.FIELD;
    }
    int last = tokens.get(at - 1).getType();
    int opener = opener(tokens, at);
    if (opener == FilterGrammarLexer.NAME) {
      boolean begins = last == FilterGrammarLexer.LEFT || last == FilterGrammarLexer.COMMA;
      return begins ? Expected.ARGUMENT : Expected.LIST_REST;
    }
    if (isName(last) && isKeyword(tokens, at - 1)) {
      return last == FilterGrammarLexer.EMPTY ? Expected.CONNECTIVE : Expected.TEXT;
    }
    boolean inList = opener == FilterGrammarLexer.IN;
    return switch (last) {
      case FilterGrammarLexer.AND, FilterGrammarLexer.OR, FilterGrammarLexer.DOT -> Expected.FIELD;
      // After a field it begins NOT IN.
      case FilterGrammarLexer.NOT -> Expected.FIELD;
      case FilterGrammarLexer.LEFT -> inList ? Expected.OPERAND : Expected.FIELD;
      case FilterGrammarLexer.EQ,
          FilterGrammarLexer.NE,
          FilterGrammarLexer.LT,
          FilterGrammarLexer.LE,
          FilterGrammarLexer.GT,
          FilterGrammarLexer.GE,
          FilterGrammarLexer.COMMA ->
          Expected.OPERAND;
      case FilterGrammarLexer.STEP -> Expected.OPERATOR;
      case FilterGrammarLexer.IN -> Expected.LIST;
      case FilterGrammarLexer.IS -> Expected.NULL;
      default ->
          isName(last) ? Expected.OPERATOR : inList ? Expected.LIST_REST : Expected.CONNECTIVE;
    };
  }

  private static boolean isName(int type) {
    return switch (type) {
      case FilterGrammarLexer.NAME,
          FilterGrammarLexer.QUOTED,
          FilterGrammarLexer.DATETIME,
          FilterGrammarLexer.LIKE,
          FilterGrammarLexer.ESCAPE,
          FilterGrammarLexer.EMPTY ->
          true;
      default -> false;
    };
  }

  /** Whether a word that may name a field follows a field, IS or a pattern, and so names none. */
  private static boolean isKeyword(TokenStream tokens, int at) {
    int before = at - 1;
    if (before >= 0 && tokens.get(before).getType() == FilterGrammarLexer.NOT) {
      before--;
    }
    int type = before < 0 ? Token.EOF : tokens.get(before).getType();
    return isName(type)
        || type == FilterGrammarLexer.STEP
        || type == FilterGrammarLexer.IS
        || type == FilterGrammarLexer.TEXT;
  }

  /** The type of the token before the innermost open parenthesis; EOF if there is none. */
  private static int opener(TokenStream tokens, int at) {
    int closed = 0;
    for (int i = at - 1; i >= 0; i--) {
      int type = tokens.get(i).getType();
      if (type == FilterGrammarLexer.RIGHT) {
        closed++;
      } else if (type == FilterGrammarLexer.LEFT && closed-- == 0) {
        return i > 0 ? tokens.get(i - 1).getType() : Token.EOF;
      }
    }
    return Token.EOF;
  }
}
