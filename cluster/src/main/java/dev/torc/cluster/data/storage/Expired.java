package dev.torc.cluster.data.storage;

import dev.torc.cluster.data.key.Key;

/** A store has found that the key, or a field of it, has expired at this time. */
public record Expired(Key key, long atMillis) {}
