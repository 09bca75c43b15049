/**
 * The values that several families of commands take as options: expiry times, conditions, levels and patterns.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.option.Expiry}, {@link dev.torc.protocol.command.option.Level},
 * {@link dev.torc.protocol.command.option.Glob}.
 */
package dev.torc.protocol.command.option;
