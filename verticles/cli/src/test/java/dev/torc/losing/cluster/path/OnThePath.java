package dev.torc.losing.cluster.path;

public final class OnThePath {}
