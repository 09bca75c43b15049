package dev.torc.losing.cluster.migration;

public final class OldState {}
