/**
 * The path of a Redis command: plain, ordered or merged. This layer turns commands into requests, and their outcomes
 * into replies. The coordinations below it know no command.
 *
 * <p>
 * Read first: {@link dev.torc.cluster.path.Paths}, {@link dev.torc.cluster.path.KeyCommands}.
 */
package dev.torc.cluster.path;
