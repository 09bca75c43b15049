/**
 * What each command on keys means, as synchronous code over a {@link dev.torc.commands.keyspace.Keyspace}. It knows no
 * replica, version or callback, and gets the time and random numbers as arguments. Read
 * {@link dev.torc.commands.CommandInterpreter} first.
 */
package dev.torc.commands;
