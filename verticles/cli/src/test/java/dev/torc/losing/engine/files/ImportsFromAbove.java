package dev.torc.losing.engine.files;

import dev.torc.losing.engine.store.Store;

/** A small file that knows the store above it. */
public record ImportsFromAbove(Store store) {}
