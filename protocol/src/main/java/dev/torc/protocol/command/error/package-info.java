/**
 * The texts of all errors that a client can get, and their codes. Clients decide by the code whether to retry.
 *
 * <p>
 * Read first: {@link dev.torc.protocol.command.error.ErrorCode}, {@link dev.torc.protocol.command.error.Errors}.
 */
package dev.torc.protocol.command.error;
