package dev.torc.script.value;

/** The value {@code cjson.null}, which is no nil, so that a table can hold it. */
public enum NullPointer {
  NULL
}
