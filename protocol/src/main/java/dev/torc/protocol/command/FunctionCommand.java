package dev.torc.protocol.command;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.Glob;
import java.util.List;
import java.util.Optional;

/** Functions in Lua, and the libraries that register them. */
public sealed interface FunctionCommand extends Command {
  /** A pipelined FCALL finds the library that was loaded before it. */
  @Override
  default Access access() {
    return Access.BARRIER;
  }

  /**
   * FCALL and FCALL_RO.
   *
   * @param isReadOnly whether a function that may write is an error
   * @param error about the number of keys; only sent if the function exists, as in Redis
   */
  record Call(Bytes function, boolean isReadOnly, List<Bytes> keys, List<Bytes> arguments, Optional<String> error)
      implements
        FunctionCommand {
    @Override
    public Access access() {
      return keys.isEmpty() ? Access.BARRIER : isReadOnly ? Access.READ : Access.WRITE;
    }
  }

  /** @param replaces whether a library of the same name may exist */
  record Load(Bytes code, boolean replaces) implements FunctionCommand {}

  record Delete(Bytes library) implements FunctionCommand {}

  /** @param name which libraries; empty for all */
  record Libraries(Optional<Glob> name, boolean withCode) implements FunctionCommand {}

  record Dump() implements FunctionCommand {}

  record Restore(Bytes payload, Policy policy) implements FunctionCommand {}

  /** What FUNCTION RESTORE does with the present libraries. */
  enum Policy {
    /** They are deleted. */
    FLUSH,
    /** They stay. A library of the same name is an error. */
    APPEND,
    /** They stay. A library of the same name is replaced. */
    REPLACE
  }

  record Flush() implements FunctionCommand {}

  record Stats() implements FunctionCommand {}

  record Kill() implements FunctionCommand {
    /** It does not wait for the function that it ends. */
    @Override
    public Access access() {
      return Access.NONE;
    }
  }
}
