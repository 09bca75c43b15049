package dev.torc.losing.cluster.repair.migration;

public final class OldState {}
