/**
 * The rules that all commands share: expiry, types, events and limits. A command sees its keys through
 * {@link dev.torc.commands.run.CommandRun}, and their elements through {@link dev.torc.commands.run.OpenCollection}.
 */
package dev.torc.commands.run;
