package dev.torc.commands.run;

import dev.torc.protocol.collection.IndexRange;
import java.util.Optional;

/**
 * What is left to do of a command such as LTRIM that runs in {@linkplain CommandLimits.Parts parts}.
 *
 * @param indexes replace those of the command; empty if it has none
 */
public record Rest(int removed, Optional<IndexRange> indexes) {}
