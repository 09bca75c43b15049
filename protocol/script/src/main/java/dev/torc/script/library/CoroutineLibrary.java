package dev.torc.script.library;

import dev.torc.script.machine.Arguments;
import dev.torc.script.machine.Closure;
import dev.torc.script.machine.Coroutine;
import dev.torc.script.machine.LuaError;
import dev.torc.script.machine.NativeFunction;
import dev.torc.script.value.LuaString;
import dev.torc.script.value.LuaTable;

/** The table {@code coroutine}. */
final class CoroutineLibrary {
  private CoroutineLibrary() {}

  static LuaTable table() {
    return new LibraryTable("coroutine", 6)
        .add("create", CoroutineLibrary::create)
        .add("resume", CoroutineLibrary::resume)
        .add("running", in -> in.machine().coroutine())
        .add("status", in -> in.string(coroutine(in).state().word()))
        .add("wrap", CoroutineLibrary::wrap)
        .add("yield", in -> {
          in.machine().pause(in.from(1));
          return null;
        })
        .build();
  }

  private static Coroutine coroutine(Arguments in) {
    if (in.at(1) instanceof Coroutine coroutine) {
      return coroutine;
    }
    throw in.wrong(1, "coroutine expected");
  }

  private static Coroutine create(Arguments in) {
    if (in.at(1) instanceof Closure function) {
      return in.machine().newCoroutine(function);
    }
    throw in.wrong(1, "Lua function expected");
  }

  private static Object continued(Arguments in, Coroutine coroutine, Object[] values) {
    if (coroutine.state() != Coroutine.State.SUSPENDED) {
      throw in.fault("cannot resume " + coroutine.state().word() + " coroutine");
    }
    return in.machine().resume(coroutine, values);
  }

  private static Object resume(Arguments in) {
    var coroutine = coroutine(in);
    try {
      Object result = continued(in, coroutine, in.from(2));
      return BaseLibrary.withFirst(true, result);
    } catch (LuaError error) {
      return Arguments.results(false, error.value());
    }
  }

  private static Object wrap(Arguments in) {
    var coroutine = create(in);
    return new NativeFunction(in.memory(), call -> {
      try {
        return continued(call, coroutine, call.from(1));
      } catch (LuaError error) {
        if (error.value() instanceof LuaString text) {
          throw call.error(text.forMessage(call.memory()).text());
        }
        throw error;
      }
    }, coroutine);
  }
}
