/**
 * The command line of Torc: the entry point of the process, and the commands that work on files and on a cluster on
 * this machine. Each command is one class.
 *
 * <p>
 * Read first: {@link dev.torc.cli.Main}, {@link dev.torc.cli.UpCommand}.
 */
package dev.torc.cli;
