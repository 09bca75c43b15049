package dev.torc.script.code;

import dev.torc.script.code.Operand.Kind;
import dev.torc.script.value.LuaString;

/** Reads a program and writes its code, one method for each rule of the grammar. {@link Expressions} has the rest. */
public final class Parser {
  static final int ITEMS_IN_BATCH = 50;
  private static final int MAX_LEVELS = 200;

  final Lexer lexer;
  FunctionBuilder function;
  ExpressionCode code;
  private final Expressions expressions;
  private final CodeLimit limit;
  private int levels;

  private Parser(byte[] text, String source, CodeLimit limit) {
    this.limit = limit;
    lexer = new Lexer(text, source);
    expressions = new Expressions(this);
  }

  /**
   * @param source the name for errors: {@code @file}, {@code =name}, or the text itself
   * @throws SyntaxError if the text is no program
   */
  public static Prototype parse(byte[] text, String source, CodeLimit limit) {
    var parser = new Parser(text, source, limit);
    parser.open(0);
    parser.function.isVararg = true;
    parser.lexer.next();
    parser.block();
    parser.check(TokenKind.END_OF_TEXT);
    return parser.function.build();
  }

  /** Begins an inner function. */
  void open(int line) {
    function = new FunctionBuilder(function, lexer, line, limit);
    code = new ExpressionCode(function);
  }

  /** Ends the inner function. The result makes a closure of it. */
  Operand close() {
    var inner = function;
    function = inner.outer;
    code = new ExpressionCode(function);
    return function.closure(inner);
  }

  void enterLevel() {
    if (++levels > MAX_LEVELS) {
      throw lexer.error("chunk has too many syntax levels", 0);
    }
  }

  void leaveLevel() {
    levels--;
  }

  // ---- tokens

  boolean skipIf(int token) {
    if (lexer.token() != token) {
      return false;
    }
    lexer.next();
    return true;
  }

  void check(int token) {
    if (lexer.token() != token) {
      throw lexer.error("'" + TokenKind.text(token) + "' expected");
    }
  }

  void skip(int token) {
    check(token);
    lexer.next();
  }

  /** Skips the token that ends what {@code opening} began. */
  void skipEnd(int token, int opening, int line) {
    if (lexer.token() != token && line != lexer.line()) {
      throw lexer
          .error("'" + TokenKind.text(token) + "' expected (to close '" + TokenKind.text(opening) + "' at line " + line
              + ")");
    }
    skip(token);
  }

  LuaString name() {
    check(TokenKind.NAME);
    var name = lexer.string();
    lexer.next();
    return name;
  }

  // ---- statements

  private boolean isBlockEnd() {
    return switch (lexer.token()) {
      case TokenKind.ELSE, TokenKind.ELSEIF, TokenKind.END, TokenKind.UNTIL, TokenKind.END_OF_TEXT -> true;
      default -> false;
    };
  }

  void block() {
    enterLevel();
    boolean isLast = false;
    while (!isLast && !isBlockEnd()) {
      isLast = statement();
      skipIf(';');
      function.free = function.variableCount();
    }
    leaveLevel();
  }

  private void scopedBlock() {
    function.enter(false);
    block();
    function.leave();
  }

  /** Whether it must be the last statement of its block. */
  private boolean statement() {
    int line = lexer.line();
    switch (lexer.token()) {
      case TokenKind.IF -> ifStatement(line);
      case TokenKind.WHILE -> whileLoop(line);
      case TokenKind.DO -> {
        lexer.next();
        scopedBlock();
        skipEnd(TokenKind.END, TokenKind.DO, line);
      }
      case TokenKind.FOR -> forLoop(line);
      case TokenKind.REPEAT -> repeatLoop(line);
      case TokenKind.FUNCTION -> functionStatement(line);
      case TokenKind.LOCAL -> {
        lexer.next();
        if (skipIf(TokenKind.FUNCTION)) {
          localFunction();
        } else {
          localVariables();
        }
      }
      case TokenKind.RETURN -> {
        returnStatement();
        return true;
      }
      case TokenKind.BREAK -> {
        lexer.next();
        function.breakLoop();
        return true;
      }
      default -> expressionStatement();
    }
    return false;
  }

  /** The jumps of a false condition. */
  private int condition() {
    var e = expressions.read();
    if (e.kind == Kind.NIL) {
      e.kind = Kind.FALSE;
    }
    code.continueIfTrue(e);
    return e.whenFalse;
  }

  private int conditionAndBlock() {
    lexer.next();
    int whenFalse = condition();
    skip(TokenKind.THEN);
    scopedBlock();
    return whenFalse;
  }

  private void ifStatement(int line) {
    int toEnd = FunctionBuilder.NO_JUMP;
    int whenFalse = conditionAndBlock();
    while (lexer.token() == TokenKind.ELSEIF) {
      toEnd = function.join(toEnd, function.jump());
      function.patchToHere(whenFalse);
      whenFalse = conditionAndBlock();
    }
    if (lexer.token() == TokenKind.ELSE) {
      toEnd = function.join(toEnd, function.jump());
      function.patchToHere(whenFalse);
      lexer.next();
      scopedBlock();
    } else {
      toEnd = function.join(toEnd, whenFalse);
    }
    function.patchToHere(toEnd);
    skipEnd(TokenKind.END, TokenKind.IF, line);
  }

  private void whileLoop(int line) {
    lexer.next();
    int start = function.label();
    int whenFalse = condition();
    function.enter(true);
    skip(TokenKind.DO);
    scopedBlock();
    function.patchTo(function.jump(), start);
    skipEnd(TokenKind.END, TokenKind.WHILE, line);
    function.leave();
    function.patchToHere(whenFalse);
  }

  private void repeatLoop(int line) {
    int start = function.label();
    function.enter(true);
    var inner = function.enter(false);
    lexer.next();
    block();
    skipEnd(TokenKind.UNTIL, TokenKind.REPEAT, line);
    int whenFalse = condition();
    if (inner.hasUpvalues()) {
      function.breakLoop();
      function.patchToHere(whenFalse);
      function.leave();
      function.patchTo(function.jump(), start);
    } else {
      function.leave();
      function.patchTo(whenFalse, start);
    }
    function.leave();
  }

  private void forLoop(int line) {
    function.enter(true);
    lexer.next();
    var first = name();
    switch (lexer.token()) {
      case '=' -> countingLoop(first, line);
      case ',', TokenKind.IN -> iteratingLoop(first);
      default -> throw lexer.error("'=' or 'in' expected");
    }
    skipEnd(TokenKind.END, TokenKind.FOR, line);
    function.leave();
  }

  private void countingLoop(LuaString variable, int line) {
    int base = function.free;
    function.declare("(for index)");
    function.declare("(for limit)");
    function.declare("(for step)");
    function.declare(variable.text());
    skip('=');
    code.loadNext(expressions.read());
    skip(',');
    code.loadNext(expressions.read());
    if (skipIf(',')) {
      code.loadNext(expressions.read());
    } else {
      code.loadNext(Operand.of(1));
    }
    loopBody(base, line, 1, true);
  }

  private void iteratingLoop(LuaString first) {
    int base = function.free;
    function.declare("(for generator)");
    function.declare("(for state)");
    function.declare("(for control)");
    function.declare(first.text());
    int variables = 1;
    while (skipIf(',')) {
      function.declare(name().text());
      variables++;
    }
    skip(TokenKind.IN);
    int line = lexer.line();
    assignValues(3, true);
    function.checkRegisters(3);
    loopBody(base, line, variables, false);
  }

  private void loopBody(int base, int line, int variables, boolean isCounting) {
    function.beginVariables(3);
    skip(TokenKind.DO);
    int prepare = isCounting ? function.emitOpenJump(Opcode.FOR_PREPARE, base) : function.jump();
    function.enter(false);
    function.beginVariables(variables);
    function.reserve(variables);
    scopedBlock();
    function.leave();
    function.patchToHere(prepare);
    int end = isCounting
        ? function.emitOpenJump(Opcode.FOR_LOOP, base)
        : function.emit(Opcode.FOR_EACH, base, 0, variables);
    function.fixLine(line);
    function.patchTo(isCounting ? end : function.jump(), prepare + 1);
  }

  /**
   * Reads a list of expressions, and puts exactly {@code wanted} values into the next registers.
   *
   * @param isGiven whether there is such a list
   */
  private void assignValues(int wanted, boolean isGiven) {
    var last = Operand.nothing();
    int given = 0;
    if (isGiven) {
      last = expressions.read();
      given = 1 + expressions.readFurther(last);
    }
    fit(wanted, given, last);
  }

  private void fit(int wanted, int given, Operand last) {
    int missing = wanted - given;
    if (last.isOpen()) {
      missing = Math.max(missing + 1, 0);
      code.takeResults(last, missing);
      if (missing > 1) {
        function.reserve(missing - 1);
      }
      return;
    }
    if (last.kind != Kind.NOTHING) {
      code.loadNext(last);
    }
    if (missing > 0) {
      function.emitNil(function.reserve(missing), missing);
    }
  }

  private void localVariables() {
    int count = 0;
    do {
      function.declare(name().text());
      count++;
    } while (skipIf(','));
    assignValues(count, skipIf('='));
    function.beginVariables(count);
  }

  private void localFunction() {
    function.declare(name().text());
    var variable = new Operand(Kind.LOCAL, function.free);
    function.reserve(1);
    function.beginVariables(1);
    code.store(variable, expressions.functionBody(false, lexer.line()));
    function.hideLastVariableUntilHere();
  }

  private void functionStatement(int line) {
    lexer.next();
    var variable = function.variable(name());
    while (lexer.token() == '.') {
      expressions.field(variable);
    }
    boolean isMethod = lexer.token() == ':';
    if (isMethod) {
      expressions.field(variable);
    }
    var body = expressions.functionBody(isMethod, line);
    code.store(variable, body);
    function.fixLine(line);
  }

  private void returnStatement() {
    lexer.next();
    if (isBlockEnd() || lexer.token() == ';') {
      function.emit(Opcode.RETURN, 0, 1, 0);
      return;
    }
    var last = expressions.read();
    int count = 1 + expressions.readFurther(last);
    int first = function.variableCount();
    if (last.isOpen()) {
      code.takeResults(last, -1);
      if (last.kind == Kind.CALL && count == 1) {
        function.replace(last.info, Instruction.setOpcode(function.instruction(last.info), Opcode.TAIL_CALL));
      }
      count = -1;
    } else if (count == 1) {
      first = code.loadAnywhere(last);
    } else {
      code.loadNext(last);
    }
    function.emit(Opcode.RETURN, first, count + 1, 0);
  }

  // ---- assignments

  /** The variables on the left side of an assignment, the last one first. */
  private record Target(Target previous, Operand variable) {}

  private void expressionStatement() {
    var e = expressions.primary();
    if (e.kind == Kind.CALL) {
      function.replace(e.info, Instruction.setC(function.instruction(e.info), 1));
    } else {
      assignment(e);
    }
  }

  /** It has no recursion, because the variables of nested assignments would fill Java's stack. */
  private void assignment(Operand first) {
    var target = target(null, first);
    int count = 1;
    while (skipIf(',')) {
      var next = expressions.primary();
      if (next.kind == Kind.LOCAL) {
        keepOldValue(target, next.info);
      }
      function.checkLimit(count, MAX_LEVELS - levels, "variables in assignment");
      target = target(target, next);
      count++;
    }
    skip('=');
    var last = expressions.read();
    int given = 1 + expressions.readFurther(last);
    if (given == count) {
      code.takeOne(last);
      code.store(target.variable, last);
      target = target.previous;
    } else {
      fit(count, given, last);
      function.free -= Math.max(0, given - count);
    }
    while (target != null) {
      code.store(target.variable, new Operand(Kind.REGISTER, function.free - 1));
      target = target.previous;
    }
  }

  private Target target(Target previous, Operand variable) {
    return switch (variable.kind) {
      case LOCAL, UPVALUE, GLOBAL, INDEXED -> new Target(previous, variable);
      default -> throw lexer.error("syntax error");
    };
  }

  /** In {@code a[i], i = 1, 2} the field has the old value of {@code i}. So the old value is copied. */
  private void keepOldValue(Target targets, int register) {
    int copy = function.free;
    boolean isUsed = false;
    for (var target = targets; target != null; target = target.previous) {
      var variable = target.variable;
      if (variable.kind == Kind.INDEXED) {
        if (variable.info == register) {
          isUsed = true;
          variable.info = copy;
        }
        if (variable.key == register) {
          isUsed = true;
          variable.key = copy;
        }
      }
    }
    if (isUsed) {
      function.emit(Opcode.MOVE, copy, register, 0);
      function.reserve(1);
    }
  }
}
