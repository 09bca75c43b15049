package dev.torc.protocol.collection;

import dev.torc.protocol.Bytes;
import java.util.List;

/** @param fields names and values alternate. A name may occur several times */
public record StreamEntry(StreamId id, List<Bytes> fields) {}
