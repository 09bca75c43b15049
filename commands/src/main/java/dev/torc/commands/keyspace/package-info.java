/**
 * What the commands need from a store. {@link dev.torc.commands.keyspace.Keyspace} is the port, and
 * {@link dev.torc.commands.keyspace.MemoryKeyspace} the store that serves as a model. Neither knows the time.
 */
package dev.torc.commands.keyspace;
