/**
 * The commands on streams. A stream is a collection whose elements are its entries, its groups, their consumers and
 * pending entries, and a header. Read {@link dev.torc.commands.stream.Layout} first, then
 * {@link dev.torc.commands.stream.OpenStream}.
 */
package dev.torc.commands.stream;
