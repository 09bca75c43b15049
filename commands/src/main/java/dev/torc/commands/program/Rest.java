package dev.torc.commands.program;

import dev.torc.protocol.collection.IndexRange;
import java.util.Optional;

/**
 * What an executor of format 6 has left to do of a large command such as LTRIM. Later formats leave nothing.
 *
 * @param indexes replace those of the command; empty if it has none
 */
public record Rest(int removed, Optional<IndexRange> indexes) {}
