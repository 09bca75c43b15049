/**
 * The commands, in one class for each type. {@link dev.torc.commands.type.Strings} is the shortest way in. A command
 * reads and checks everything before its first write, so a refused command changes nothing.
 */
package dev.torc.commands.type;
