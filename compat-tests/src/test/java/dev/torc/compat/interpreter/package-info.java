/**
 * Compares the module {@code commands} with redis-server, without a node. {@code InterpreterComparisonTest} checks
 * replies and events, and {@code CommandForms} makes its commands.
 */
package dev.torc.compat.interpreter;
