/**
 * The commands that run a node in the foreground: {@code server}, and those that make a new node a member.
 *
 * <p>
 * Read first: {@link dev.torc.cli.node.NodeCommand}, {@link dev.torc.cli.node.NodeStarter}.
 */
package dev.torc.cli.node;
