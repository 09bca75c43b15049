/**
 * Compares the module {@code commands} with redis-server, without a node. {@code InterpreterComparisonTest} checks
 * replies and events, and {@code RandomCommands} makes its commands.
 */
package dev.torc.compat.interpreter;
