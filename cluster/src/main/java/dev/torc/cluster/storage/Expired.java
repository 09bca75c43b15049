package dev.torc.cluster.storage;

import dev.torc.cluster.key.Key;

/** A store has found that the key, or a field of it, has expired at this time. */
public record Expired(Key key, long atMillis) {}
