package dev.torc.losing.cluster.coordination.read;

import dev.torc.losing.cluster.coordination.write.Write;

/** A read that knows a write. */
public record ImportsFromBeside(Write write) {}
