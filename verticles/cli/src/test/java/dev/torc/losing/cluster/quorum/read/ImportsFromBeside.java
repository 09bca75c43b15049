package dev.torc.losing.cluster.quorum.read;

import dev.torc.losing.cluster.quorum.write.Write;

/** A read that knows a write. */
public record ImportsFromBeside(Write write) {}
