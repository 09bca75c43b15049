package dev.torc.commands.run;

import dev.torc.protocol.collection.IndexRange;
import java.util.Optional;

/**
 * What is left to do of a command such as LTRIM or XTRIM that has removed as many elements as one batch takes.
 *
 * @param indexes replace those of the command; empty if it has none
 */
public record Rest(int removed, Optional<IndexRange> indexes) {}
