/**
 * What the commands need from a store. {@link dev.torc.commands.keyspace.Keyspace} is the port. It does not know the
 * time.
 */
package dev.torc.commands.keyspace;
