package dev.torc.losing.engine.store;

/** Lies above the files. */
public record Store(String name) {}
