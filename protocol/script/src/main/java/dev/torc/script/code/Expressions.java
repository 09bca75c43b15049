package dev.torc.script.code;

import dev.torc.script.code.Operand.Kind;

/** The part of the grammar that has values. */
final class Expressions {
  private static final int UNARY_PRIORITY = 8;

  private final Parser parser;
  private final Lexer lexer;

  Expressions(Parser parser) {
    this.parser = parser;
    this.lexer = parser.lexer;
  }

  private FunctionBuilder function() {
    return parser.function;
  }

  private ExpressionCode code() {
    return parser.code;
  }

  Operand read() {
    return read(0);
  }

  /** Reads {@code , e} as often as it occurs. {@code last} becomes the last one, the others are in registers. */
  int readFurther(Operand last) {
    int count = 0;
    while (parser.skipIf(',')) {
      code().loadNext(last);
      last.becomeCopyOf(read());
      count++;
    }
    return count;
  }

  // ---- operators

  private static int leftPriority(int operator) {
    return switch (operator) {
      case TokenKind.OR -> 1;
      case TokenKind.AND -> 2;
      case '<', '>', TokenKind.AT_LEAST, TokenKind.AT_MOST, TokenKind.UNEQUAL, TokenKind.EQUAL -> 3;
      case TokenKind.CONCAT -> 5;
      case '+', '-' -> 6;
      case '*', '/', '%' -> 7;
      case '^' -> 10;
      default -> 0;
    };
  }

  /** Lower than the left one if the operator groups from the right. */
  private static int rightPriority(int operator) {
    int left = leftPriority(operator);
    return operator == TokenKind.CONCAT || operator == '^' ? left - 1 : left;
  }

  /** Reads operators of a higher priority than {@code limit} only. */
  private Operand read(int limit) {
    parser.enterLevel();
    int first = lexer.token();
    Operand left;
    if (first == TokenKind.NOT || first == '-' || first == '#') {
      lexer.next();
      left = read(UNARY_PRIORITY);
      code().unary(first, left);
    } else {
      left = simple();
    }
    for (int operator = lexer.token(); leftPriority(operator) > limit; operator = lexer.token()) {
      lexer.next();
      code().beforeRight(operator, left);
      code().binary(operator, left, read(rightPriority(operator)));
    }
    parser.leaveLevel();
    return left;
  }

  // ---- values

  private Operand simple() {
    Operand e;
    switch (lexer.token()) {
      case TokenKind.NUMBER -> e = Operand.of(lexer.number());
      case TokenKind.STRING -> e = new Operand(Kind.CONSTANT, function().constant(lexer.string()));
      case TokenKind.NIL -> e = new Operand(Kind.NIL, 0);
      case TokenKind.TRUE -> e = new Operand(Kind.TRUE, 0);
      case TokenKind.FALSE -> e = new Operand(Kind.FALSE, 0);
      case TokenKind.DOTS -> {
        if (!function().isVararg) {
          throw lexer.error("cannot use '...' outside a vararg function");
        }
        function().needsArgumentTable = false;
        e = new Operand(Kind.VARARG, function().emit(Opcode.VARARG, 0, 1, 0));
      }
      case '{' -> {
        return table();
      }
      case TokenKind.FUNCTION -> {
        lexer.next();
        return functionBody(false, lexer.line());
      }
      default -> {
        return primary();
      }
    }
    lexer.next();
    return e;
  }

  private Operand prefix() {
    if (lexer.token() == TokenKind.NAME) {
      return function().variable(parser.name());
    }
    if (lexer.token() != '(') {
      throw lexer.error("unexpected symbol");
    }
    int line = lexer.line();
    lexer.next();
    var e = read();
    parser.skipEnd(')', '(', line);
    code().read(e);
    return e;
  }

  /** A variable, a field, a call, or an expression in parentheses. */
  Operand primary() {
    var e = prefix();
    while (true) {
      switch (lexer.token()) {
        case '.' -> field(e);
        case '[' -> {
          code().loadAnywhere(e);
          code().index(e, key());
        }
        case ':' -> {
          lexer.next();
          code().method(e, nameConstant());
          arguments(e);
        }
        case '(', TokenKind.STRING, '{' -> {
          code().loadNext(e);
          arguments(e);
        }
        default -> {
          return e;
        }
      }
    }
  }

  private Operand nameConstant() {
    return new Operand(Kind.CONSTANT, function().constant(parser.name()));
  }

  /** {@code .name} or {@code :name}. */
  void field(Operand e) {
    code().loadAnywhere(e);
    lexer.next();
    code().index(e, nameConstant());
  }

  private Operand key() {
    lexer.next();
    var e = read();
    code().settle(e);
    parser.skip(']');
    return e;
  }

  // ---- calls and functions

  private void arguments(Operand called) {
    int line = lexer.line();
    var last = Operand.nothing();
    switch (lexer.token()) {
      case '(' -> {
        if (line != lexer.lastLine()) {
          throw lexer.error("ambiguous syntax (function call x new statement)");
        }
        lexer.next();
        if (lexer.token() != ')') {
          last = read();
          readFurther(last);
          if (last.isOpen()) {
            code().takeResults(last, -1);
          }
        }
        parser.skipEnd(')', '(', line);
      }
      case '{' -> last = table();
      case TokenKind.STRING -> {
        last = new Operand(Kind.CONSTANT, function().constant(lexer.string()));
        lexer.next();
      }
      default -> throw lexer.error("function arguments expected");
    }
    int base = called.info;
    int count = -1;
    if (!last.isOpen()) {
      if (last.kind != Kind.NOTHING) {
        code().loadNext(last);
      }
      count = function().free - (base + 1);
    }
    called.become(Kind.CALL, function().emit(Opcode.CALL, base, count + 1, 2));
    function().fixLine(line);
    function().free = base + 1;
  }

  /** From the parameters to {@code end}. */
  Operand functionBody(boolean isMethod, int line) {
    parser.open(line);
    parser.skip('(');
    if (isMethod) {
      function().declare("self");
      function().beginVariables(1);
    }
    parameters();
    parser.skip(')');
    parser.block();
    parser.skipEnd(TokenKind.END, TokenKind.FUNCTION, line);
    return parser.close();
  }

  private void parameters() {
    int count = 0;
    if (lexer.token() != ')') {
      do {
        if (lexer.token() == TokenKind.NAME) {
          function().declare(parser.name().text());
        } else if (lexer.token() == TokenKind.DOTS) {
          lexer.next();
          function().declare("arg");
          function().isVararg = true;
          function().needsArgumentTable = true;
        } else {
          throw lexer.error("<name> or '...' expected");
        }
        count++;
      } while (!function().isVararg && parser.skipIf(','));
    }
    function().beginVariables(count);
    function().parameters = function().variableCount() - (function().isVararg ? 1 : 0);
    function().reserve(function().variableCount());
  }

  // ---- tables

  private Operand table() {
    int line = lexer.line();
    int creation = function().emit(Opcode.NEW_TABLE, 0, 0, 0);
    var table = new Operand(Kind.PENDING, creation);
    code().loadNext(table);
    parser.skip('{');
    var item = Operand.nothing();
    int items = 0;
    int stored = 0;
    int fields = 0;
    while (lexer.token() != '}') {
      if (item.kind != Kind.NOTHING) {
        code().loadNext(item);
        item = Operand.nothing();
        if (stored == Parser.ITEMS_IN_BATCH) {
          function().emitList(table.info, items, stored);
          stored = 0;
        }
      }
      if (lexer.token() == '[' || lexer.token() == TokenKind.NAME && lexer.peek() == '=') {
        tableField(table);
        fields++;
      } else {
        item = read();
        items++;
        stored++;
      }
      if (!parser.skipIf(',') && !parser.skipIf(';')) {
        break;
      }
    }
    parser.skipEnd('}', '{', line);
    if (stored > 0) {
      items -= storeLastItems(table, item, items, stored);
    }
    int code = Instruction.setB(function().instruction(creation), Instruction.encodeSize(items));
    function().replace(creation, Instruction.setC(code, Instruction.encodeSize(fields)));
    return table;
  }

  /** The number of items that the size of the new table leaves out. */
  private int storeLastItems(Operand table, Operand item, int items, int stored) {
    if (item.isOpen()) {
      code().takeResults(item, -1);
      function().emitList(table.info, items, -1);
      return 1;
    }
    if (item.kind != Kind.NOTHING) {
      code().loadNext(item);
    }
    function().emitList(table.info, items, stored);
    return 0;
  }

  /** {@code name = e} or {@code [e] = e}. */
  private void tableField(Operand table) {
    int free = function().free;
    var key = lexer.token() == TokenKind.NAME ? nameConstant() : key();
    parser.skip('=');
    int keyPlace = code().registerOrConstant(key);
    var value = read();
    int valuePlace = code().registerOrConstant(value);
    function().emit(Opcode.SET_FIELD, table.info, keyPlace, valuePlace);
    function().free = free;
  }
}
