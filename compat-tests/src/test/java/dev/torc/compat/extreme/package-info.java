/**
 * The search for commands that end a node or hold up other clients. A seeded generator combines each command with
 * extreme sizes and counts.
 *
 * <p>
 * Read first: {@link dev.torc.compat.extreme.ExtremeCommandsTest}, {@link dev.torc.compat.extreme.ExtremeWords}.
 */
package dev.torc.compat.extreme;
