/**
 * What the tests of all modules need from the machine. {@link dev.torc.cluster.environment.Requirement} skips a test if
 * a program or a permission is missing, and lets it fail in CI. {@link dev.torc.cluster.environment.RespFrame} reads
 * the replies of a server.
 */
package dev.torc.cluster.environment;
