package dev.torc.script.code;

import static dev.torc.script.code.FunctionBuilder.NO_JUMP;

import dev.torc.script.code.Operand.Kind;

/** Writes the instructions of expressions and assignments. Operands wait until the last moment for their registers. */
final class ExpressionCode {
  private static final int MAX_CONSTANT_OPERAND = 255;

  private final FunctionBuilder function;

  ExpressionCode(FunctionBuilder function) {
    this.function = function;
  }

  // ---- values into registers

  /** Reads a variable or field, so that the operand is a value. */
  void read(Operand e) {
    switch (e.kind) {
      case LOCAL -> e.kind = Kind.REGISTER;
      case UPVALUE -> e.become(Kind.PENDING, function.emit(Opcode.GET_UPVALUE, 0, e.info, 0));
      case GLOBAL -> e.become(Kind.PENDING, function.emitBx(Opcode.GET_GLOBAL, 0, e.info));
      case INDEXED -> {
        function.release(e.key);
        function.release(e.info);
        e.become(Kind.PENDING, function.emit(Opcode.GET_FIELD, 0, e.info, e.key));
      }
      case VARARG, CALL -> takeOne(e);
      default -> {
        // The value is known, or in a register.
      }
    }
  }

  /** Takes one result of a call or of {@code ...}. */
  void takeOne(Operand e) {
    int code = e.isOpen() ? function.instruction(e.info) : 0;
    if (e.kind == Kind.CALL) {
      e.become(Kind.REGISTER, Instruction.a(code));
    } else if (e.kind == Kind.VARARG) {
      function.replace(e.info, Instruction.setB(code, 2));
      e.kind = Kind.PENDING;
    }
  }

  /** @param count of a call or of {@code ...}; -1 for all */
  void takeResults(Operand e, int count) {
    int code = function.instruction(e.info);
    if (e.kind == Kind.CALL) {
      function.replace(e.info, Instruction.setC(code, count + 1));
    } else if (e.kind == Kind.VARARG) {
      function.replace(e.info, Instruction.setA(Instruction.setB(code, count + 1), function.free));
      function.reserve(1);
    }
  }

  private void loadWithoutJumps(Operand e, int register) {
    read(e);
    switch (e.kind) {
      case NIL -> function.emitNil(register, 1);
      case FALSE -> function.emit(Opcode.LOAD_BOOLEAN, register, 0, 0);
      case TRUE -> function.emit(Opcode.LOAD_BOOLEAN, register, 1, 0);
      case CONSTANT -> function.emitBx(Opcode.LOAD_CONSTANT, register, e.info);
      case NUMBER -> function.emitBx(Opcode.LOAD_CONSTANT, register, function.constant(e.number));
      case PENDING -> function.replace(e.info, Instruction.setA(function.instruction(e.info), register));
      case REGISTER -> {
        if (register != e.info) {
          function.emit(Opcode.MOVE, register, e.info, 0);
        }
      }
      default -> {
        return; // A comparison has no value yet.
      }
    }
    e.become(Kind.REGISTER, register);
  }

  private void load(Operand e, int register) {
    loadWithoutJumps(e, register);
    if (e.kind == Kind.JUMP) {
      e.whenTrue = function.join(e.whenTrue, e.info);
    }
    if (e.hasJumps()) {
      int loadsFalse = NO_JUMP;
      int loadsTrue = NO_JUMP;
      if (function.needsValue(e.whenTrue) || function.needsValue(e.whenFalse)) {
        int over = e.kind == Kind.JUMP ? NO_JUMP : function.jump();
        function.label();
        loadsFalse = function.emit(Opcode.LOAD_BOOLEAN, register, 0, 1);
        function.label();
        loadsTrue = function.emit(Opcode.LOAD_BOOLEAN, register, 1, 0);
        function.patchToHere(over);
      }
      int end = function.label();
      function.patch(e.whenFalse, end, register, loadsFalse);
      function.patch(e.whenTrue, end, register, loadsTrue);
    }
    e.whenTrue = NO_JUMP;
    e.whenFalse = NO_JUMP;
    e.become(Kind.REGISTER, register);
  }

  private void release(Operand e) {
    if (e.kind == Kind.REGISTER) {
      function.release(e.info);
    }
  }

  int loadNext(Operand e) {
    read(e);
    release(e);
    load(e, function.reserve(1));
    return e.info;
  }

  int loadAnywhere(Operand e) {
    read(e);
    if (e.kind == Kind.REGISTER) {
      if (!e.hasJumps()) {
        return e.info;
      }
      if (!function.isVariable(e.info)) {
        load(e, e.info);
        return e.info;
      }
    }
    return loadNext(e);
  }

  void settle(Operand e) {
    if (e.hasJumps()) {
      loadAnywhere(e);
    } else {
      read(e);
    }
  }

  /** The register of the value, or its constant with {@link Instruction#CONSTANT}. */
  int registerOrConstant(Operand e) {
    settle(e);
    switch (e.kind) {
      case NUMBER, TRUE, FALSE, NIL -> {
        if (function.constantCount() <= MAX_CONSTANT_OPERAND) {
          Object value = switch (e.kind) {
            case NUMBER -> e.number;
            case TRUE -> true;
            case FALSE -> false;
            default -> null;
          };
          e.become(Kind.CONSTANT, function.constant(value));
          return e.info | Instruction.CONSTANT;
        }
      }
      case CONSTANT -> {
        if (e.info <= MAX_CONSTANT_OPERAND) {
          return e.info | Instruction.CONSTANT;
        }
      }
      default -> {
        // The value is computed.
      }
    }
    return loadAnywhere(e);
  }

  // ---- variables and fields

  /** @param table has its value in a register */
  void index(Operand table, Operand key) {
    table.key = registerOrConstant(key);
    table.kind = Kind.INDEXED;
  }

  void store(Operand variable, Operand e) {
    switch (variable.kind) {
      case LOCAL -> {
        release(e);
        load(e, variable.info);
        return;
      }
      case UPVALUE -> function.emit(Opcode.SET_UPVALUE, loadAnywhere(e), variable.info, 0);
      case GLOBAL -> function.emitBx(Opcode.SET_GLOBAL, loadAnywhere(e), variable.info);
      default -> {
        int value = registerOrConstant(e);
        function.emit(Opcode.SET_FIELD, variable.info, variable.key, value);
      }
    }
    release(e);
  }

  /** {@code e:name}: the function and its first argument are in the next two registers. */
  void method(Operand e, Operand name) {
    loadAnywhere(e);
    release(e);
    int register = function.reserve(2);
    function.emit(Opcode.SELF, register, e.info, registerOrConstant(name));
    release(name);
    e.become(Kind.REGISTER, register);
  }

  // ---- conditions

  private int testAndJump(int opcode, int a, int b, int c) {
    function.emit(opcode, a, b, c);
    return function.jump();
  }

  private void invert(Operand comparison) {
    int test = function.testOf(comparison.info);
    int code = function.instruction(test);
    function.replace(test, Instruction.setA(code, Instruction.a(code) ^ 1));
  }

  private int jumpIf(Operand e, boolean truth) {
    if (e.kind == Kind.PENDING) {
      int code = function.instruction(e.info);
      if (Instruction.opcode(code) == Opcode.NOT) {
        function.removeLast();
        return testAndJump(Opcode.TEST, Instruction.b(code), 0, truth ? 0 : 1);
      }
    }
    if (e.kind != Kind.REGISTER) {
      loadWithoutJumps(e, function.reserve(1));
    }
    release(e);
    return testAndJump(Opcode.TEST_SET, Instruction.NO_REGISTER, e.info, truth ? 1 : 0);
  }

  /** Continues here if the value is true. All other jumps join {@code whenFalse}. */
  void continueIfTrue(Operand e) {
    read(e);
    int jump = switch (e.kind) {
      case CONSTANT, NUMBER, TRUE -> NO_JUMP;
      case JUMP -> {
        invert(e);
        yield e.info;
      }
      default -> jumpIf(e, false);
    };
    e.whenFalse = function.join(e.whenFalse, jump);
    function.patchToHere(e.whenTrue);
    e.whenTrue = NO_JUMP;
  }

  private void continueIfFalse(Operand e) {
    read(e);
    int jump = switch (e.kind) {
      case NIL, FALSE -> NO_JUMP;
      case JUMP -> e.info;
      default -> jumpIf(e, true);
    };
    e.whenTrue = function.join(e.whenTrue, jump);
    function.patchToHere(e.whenFalse);
    e.whenFalse = NO_JUMP;
  }

  private void not(Operand e) {
    read(e);
    switch (e.kind) {
      case NIL, FALSE -> e.kind = Kind.TRUE;
      case CONSTANT, NUMBER, TRUE -> e.kind = Kind.FALSE;
      case JUMP -> invert(e);
      default -> {
        if (e.kind != Kind.REGISTER) {
          loadWithoutJumps(e, function.reserve(1));
        }
        release(e);
        e.become(Kind.PENDING, function.emit(Opcode.NOT, 0, e.info, 0));
      }
    }
    int held = e.whenFalse;
    e.whenFalse = e.whenTrue;
    e.whenTrue = held;
    function.dropValues(e.whenFalse);
    function.dropValues(e.whenTrue);
  }

  // ---- operators

  void unary(int token, Operand e) {
    if (token == TokenKind.NOT) {
      not(e);
    } else if (token == '-' && e.isPlainNumber()) {
      e.number = -e.number;
    } else {
      loadAnywhere(e);
      release(e);
      e.become(Kind.PENDING, function.emit(token == '-' ? Opcode.NEGATE : Opcode.LENGTH, 0, e.info, 0));
    }
  }

  /** The left operand and the operator have been read. */
  void beforeRight(int operator, Operand left) {
    switch (operator) {
      case TokenKind.AND -> continueIfTrue(left);
      case TokenKind.OR -> continueIfFalse(left);
      case TokenKind.CONCAT -> loadNext(left);
      case '+', '-', '*', '/', '%', '^' -> {
        if (!left.isPlainNumber()) {
          registerOrConstant(left);
        }
      }
      default -> registerOrConstant(left);
    }
  }

  /** The result is in {@code left}. */
  void binary(int operator, Operand left, Operand right) {
    switch (operator) {
      case TokenKind.AND -> {
        read(right);
        right.whenFalse = function.join(right.whenFalse, left.whenFalse);
        left.becomeCopyOf(right);
      }
      case TokenKind.OR -> {
        read(right);
        right.whenTrue = function.join(right.whenTrue, left.whenTrue);
        left.becomeCopyOf(right);
      }
      case TokenKind.CONCAT -> concat(left, right);
      case '+' -> arithmetic(Opcode.ADD, left, right);
      case '-' -> arithmetic(Opcode.SUBTRACT, left, right);
      case '*' -> arithmetic(Opcode.MULTIPLY, left, right);
      case '/' -> arithmetic(Opcode.DIVIDE, left, right);
      case '%' -> arithmetic(Opcode.MODULO, left, right);
      case '^' -> arithmetic(Opcode.POWER, left, right);
      case TokenKind.EQUAL -> compare(Opcode.EQUAL, 1, left, right);
      case TokenKind.UNEQUAL -> compare(Opcode.EQUAL, 0, left, right);
      case '<' -> compare(Opcode.LESS, 1, left, right);
      case TokenKind.AT_MOST -> compare(Opcode.LESS_OR_EQUAL, 1, left, right);
      case '>' -> compareSwapped(Opcode.LESS, left, right);
      default -> compareSwapped(Opcode.LESS_OR_EQUAL, left, right);
    }
  }

  private void concat(Operand left, Operand right) {
    settle(right);
    if (right.kind == Kind.PENDING) {
      int code = function.instruction(right.info);
      if (Instruction.opcode(code) == Opcode.CONCAT) {
        release(left);
        function.replace(right.info, Instruction.setB(code, left.info));
        left.become(Kind.PENDING, right.info);
        return;
      }
    }
    loadNext(right);
    arithmetic(Opcode.CONCAT, left, right);
  }

  private void arithmetic(int opcode, Operand left, Operand right) {
    if (left.isPlainNumber() && right.isPlainNumber() && fold(opcode, left, right.number)) {
      return;
    }
    int c = registerOrConstant(right);
    int b = registerOrConstant(left);
    // The higher register is released first.
    release(b > c ? left : right);
    release(b > c ? right : left);
    left.become(Kind.PENDING, function.emit(opcode, 0, b, c));
  }

  private static boolean fold(int opcode, Operand left, double right) {
    if (right == 0 && (opcode == Opcode.DIVIDE || opcode == Opcode.MODULO)) {
      return false;
    }
    double result = Arithmetic.apply(opcode, left.number, right);
    if (Double.isNaN(result)) {
      return false;
    }
    left.number = result;
    return true;
  }

  private void compareSwapped(int opcode, Operand left, Operand right) {
    int c = registerOrConstant(left);
    int b = registerOrConstant(right);
    emitComparison(opcode, 1, b, c, left, right);
  }

  private void compare(int opcode, int expected, Operand left, Operand right) {
    int b = registerOrConstant(left);
    int c = registerOrConstant(right);
    emitComparison(opcode, expected, b, c, left, right);
  }

  private void emitComparison(int opcode, int expected, int b, int c, Operand left, Operand right) {
    release(right);
    release(left);
    left.become(Kind.JUMP, testAndJump(opcode, expected, b, c));
  }
}
