/**
 * The grammar of the commands on keys and their values, with the options that these commands share.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.parse.data.SetParsing},
 * {@link dev.torc.protocol.command.parse.data.HashParsing}.
 */
package dev.torc.protocol.command.parse.data;
