package dev.torc.script.code;

import dev.torc.script.value.LuaString;
import dev.torc.script.value.NumberScanner;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** Cuts the text of a program into tokens, with one token of look-ahead. */
final class Lexer {
  private static final int END = -1;
  private static final int MAX_OCTET = 255;
  private static final int PLAIN = -1;
  private static final int UNFINISHED = -2;

  private final byte[] text;
  private final LuaString source;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private int at;
  private int current;

  private int token;
  private LuaString string;
  private double number;
  private int nextToken = TokenKind.END_OF_TEXT;
  private LuaString nextString;
  private double nextNumber;
  private int line = 1;
  private int lastLine = 1;

  Lexer(byte[] text, String source) {
    this.text = text;
    this.source = LuaString.ofAllocated(LuaString.bytes(source));
    this.current = text.length == 0 ? END : text[0] & 0xff;
  }

  LuaString source() {
    return source;
  }

  /** The current token. */
  int token() {
    return token;
  }

  /** The name or the string of the current token. */
  LuaString string() {
    return string;
  }

  double number() {
    return number;
  }

  int line() {
    return line;
  }

  /** The line of the token before the current one. */
  int lastLine() {
    return lastLine;
  }

  void next() {
    lastLine = line;
    if (nextToken != TokenKind.END_OF_TEXT) {
      token = nextToken;
      string = nextString;
      number = nextNumber;
      nextToken = TokenKind.END_OF_TEXT;
    } else {
      token = read();
    }
  }

  /** The token after the current one. */
  int peek() {
    var heldString = string;
    double heldNumber = number;
    nextToken = read();
    nextString = string;
    nextNumber = number;
    string = heldString;
    number = heldNumber;
    return nextToken;
  }

  // ---- errors

  SyntaxError error(String message) {
    return error(message, token);
  }

  /** @param near the token to name, or 0 */
  SyntaxError error(String message, int near) {
    var place = SourceName.ofSyntax(source.text()) + ":" + line + ": " + message;
    return new SyntaxError(near == 0 ? place : place + " near '" + shown(near) + "'");
  }

  private String shown(int near) {
    return near == TokenKind.NAME || near == TokenKind.STRING || near == TokenKind.NUMBER
        ? LuaString.constant(buffer.toByteArray()).cText()
        : TokenKind.text(near);
  }

  // ---- chars

  private void skip() {
    at++;
    current = at < text.length ? text[at] & 0xff : END;
  }

  private void save() {
    buffer.write(current);
    skip();
  }

  private boolean saveIf(char a, char b) {
    if (current == a || current == b) {
      save();
      return true;
    }
    return false;
  }

  private boolean isNewline() { return current == '\n' || current == '\r'; }

  private void skipNewline() {
    int first = current;
    skip();
    if (isNewline() && current != first) {
      skip();
    }
    line++;
  }

  private static boolean isWordChar(int c) {
    return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c == '_' || NumberScanner.isDigit(c);
  }

  // ---- tokens

  private int read() {
    buffer.reset();
    while (true) {
      if (current == END) {
        return TokenKind.END_OF_TEXT;
      } else if (isNewline()) {
        skipNewline();
      } else if (NumberScanner.isSpace(current)) {
        skip();
      } else if (current == '-') {
        skip();
        if (current != '-') {
          return '-';
        }
        skipComment();
      } else {
        return readToken();
      }
    }
  }

  private int readToken() {
    int first = current;
    return switch (first) {
      case '[' -> {
        int level = bracket();
        if (level >= 0) {
          readLong(level, true);
          yield TokenKind.STRING;
        }
        if (level == UNFINISHED) {
          throw error("invalid long string delimiter", TokenKind.STRING);
        }
        yield '[';
      }
      case '=' -> pair('=', TokenKind.EQUAL);
      case '<' -> pair('<', TokenKind.AT_MOST);
      case '>' -> pair('>', TokenKind.AT_LEAST);
      case '~' -> pair('~', TokenKind.UNEQUAL);
      case '"', '\'' -> {
        readString(first);
        yield TokenKind.STRING;
      }
      case '.' -> readDots();
      default -> readOther(first);
    };
  }

  private int pair(int alone, int withEqual) {
    skip();
    if (current != '=') {
      return alone;
    }
    skip();
    return withEqual;
  }

  private int readDots() {
    save();
    if (saveIf('.', '.')) {
      return saveIf('.', '.') ? TokenKind.DOTS : TokenKind.CONCAT;
    }
    if (!NumberScanner.isDigit(current)) {
      return '.';
    }
    readNumber();
    return TokenKind.NUMBER;
  }

  private int readOther(int first) {
    if (NumberScanner.isDigit(first)) {
      readNumber();
      return TokenKind.NUMBER;
    }
    if (!isWordChar(first)) {
      skip();
      return first;
    }
    do {
      save();
    } while (isWordChar(current));
    string = LuaString.ofAllocated(buffer.toByteArray());
    return TokenKind.ofWord(string.text());
  }

  private void readNumber() {
    do {
      save();
    } while (NumberScanner.isDigit(current) || current == '.');
    if (saveIf('E', 'e')) {
      saveIf('+', '-');
    }
    while (isWordChar(current)) {
      save();
    }
    var value = NumberScanner.parse(LuaString.constant(buffer.toByteArray()));
    if (value == null) {
      throw error("malformed number", TokenKind.NUMBER);
    }
    number = value;
  }

  // ---- strings and comments

  /**
   * Reads {@code [==} or {@code ]==}, up to the second bracket.
   *
   * @return the number of {@code =}, {@link #PLAIN} for a single bracket, or {@link #UNFINISHED} if the second is
   * missing
   */
  private int bracket() {
    int kind = current;
    save();
    int level = 0;
    while (current == '=') {
      save();
      level++;
    }
    return current == kind ? level : level == 0 ? PLAIN : UNFINISHED;
  }

  private void skipComment() {
    skip();
    if (current == '[') {
      int level = bracket();
      buffer.reset();
      if (level >= 0) {
        readLong(level, false);
        buffer.reset();
        return;
      }
    }
    while (!isNewline() && current != END) {
      skip();
    }
  }

  private void readLong(int level, boolean isString) {
    save();
    if (isNewline()) {
      skipNewline();
    }
    while (true) {
      switch (current) {
        case END -> throw error(isString ? "unfinished long string" : "unfinished long comment", TokenKind.END_OF_TEXT);
        case ']' -> {
          if (bracket() == level) {
            save();
            if (isString) {
              byte[] all = buffer.toByteArray();
              string = LuaString.ofAllocated(Arrays.copyOfRange(all, level + 2, all.length - level - 2));
            }
            return;
          }
        }
        case '\n', '\r' -> {
          buffer.write('\n');
          skipNewline();
          if (!isString) {
            buffer.reset();
          }
        }
        default -> {
          if (isString) {
            save();
          } else {
            skip();
          }
        }
      }
    }
  }

  private void readString(int quote) {
    save();
    while (current != quote) {
      switch (current) {
        case END -> throw error("unfinished string", TokenKind.END_OF_TEXT);
        case '\n', '\r' -> throw error("unfinished string", TokenKind.STRING);
        case '\\' -> {
          skip();
          readEscape();
        }
        default -> save();
      }
    }
    save();
    byte[] all = buffer.toByteArray();
    string = LuaString.ofAllocated(Arrays.copyOfRange(all, 1, all.length - 1));
  }

  private void readEscape() {
    int plain = "abfnrtv".indexOf(current);
    if (plain >= 0) {
      buffer.write("\u0007\b\f\n\r\t\u000b".charAt(plain));
      skip();
    } else if (isNewline()) {
      buffer.write('\n');
      skipNewline();
    } else if (NumberScanner.isDigit(current)) {
      int octet = 0;
      for (int i = 0; i < 3 && NumberScanner.isDigit(current); i++) {
        octet = octet * 10 + current - '0';
        skip();
      }
      if (octet > MAX_OCTET) {
        throw error("escape sequence too large", TokenKind.STRING);
      }
      buffer.write(octet);
    } else if (current != END) {
      save();
    }
  }
}
