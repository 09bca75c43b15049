package dev.torc.commands.run;

/**
 * @param maxValueBytes the greatest size to which a command may extend a string
 * @param maxReadBytes the memory for all that one command reads or makes
 */
public record CommandLimits(int maxValueBytes, long maxReadBytes) {}
