package dev.torc.script.value;

/** A function: one of the script, or one of a library. */
public abstract class LuaFunction extends Identified {
  protected LuaFunction(Memory memory) {
    super(memory);
  }

  protected LuaFunction(String name) {
    super(name);
  }
}
