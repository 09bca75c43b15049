/**
 * Applies the commands behind a snapshot, each once. No imported key expires meanwhile. Read
 * {@link dev.torc.cli.transfer.replay.Replay} and {@link dev.torc.cli.transfer.replay.Follower} first.
 */
package dev.torc.cli.transfer.replay;
