package dev.torc.losing.cluster.coordination.write;

/** Lies beside the reads. */
public record Write(String key) {}
