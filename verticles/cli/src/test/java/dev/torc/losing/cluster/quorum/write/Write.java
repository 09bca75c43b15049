package dev.torc.losing.cluster.quorum.write;

/** Lies beside the reads. */
public record Write(String key) {}
