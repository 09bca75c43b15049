package dev.torc.script.code;

/** The name of a local variable, and the instructions from {@code start} to {@code end} during which it exists. */
record LocalVariable(String name, int start, int end) {}
