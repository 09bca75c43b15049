package dev.torc.losing.cluster.commit.level;

public final class OfACommit {}
