/**
 * The commands that run a node in the foreground: {@code server}, and those that make a new node a member.
 *
 * <p>
 * Read first: {@link dev.torc.verticles.cli.node.NodeCommand}, {@link dev.torc.verticles.cli.node.NodeStarter}.
 */
package dev.torc.verticles.cli.node;
