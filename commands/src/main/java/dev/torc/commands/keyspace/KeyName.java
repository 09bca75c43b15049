package dev.torc.commands.keyspace;

import dev.torc.protocol.Bytes;

/** A key and its database. */
public record KeyName(int database, Bytes name) {}
