package dev.torc.cluster.check;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What an object does if it is called by one client at a time. States and inputs are compared by {@code equals}. Except
 * for {@link #predecessors}, the default methods are hints that shorten the search. They do not change its verdicts.
 *
 * @param <S> the states of the object, immutable
 * @param <I> the inputs of its calls
 * @param <O> their outputs
 */
public interface Model<S, I, O> {
  /** The state before the first call. */
  S initial();

  /**
   * The state after the call, or empty if the call cannot give this output in this state. If the output is empty, the
   * outcome is not known, and any output is possible.
   */
  Optional<S> step(S state, I input, Optional<O> output);

  /**
   * The inputs of calls that take effect before this one although they may overlap it, such as the earlier commands of
   * a pipeline. Each belongs to one call. Those without a known outcome bind nothing.
   */
  default List<I> predecessors(I input) {
    return List.of();
  }

  /** Whether a call with this output leaves every state as it was, as a read does. */
  default boolean changesNothing(I input, O output) {
    return false;
  }

  /** The only state in which a call can give this output; empty if there are several. */
  default Optional<S> stateBefore(I input, O output) {
    return Optional.empty();
  }

  /** Whether the call can lead from another state to this one. */
  default boolean mayLeadTo(S state, I input) {
    return true;
  }

  /**
   * Maps an input to the part of it that the answers of these calls can show. If two inputs map to the same value, it
   * does not matter which of the two calls takes effect.
   */
  default UnaryOperator<I> looks(List<Call<I, O>> calls) {
    return UnaryOperator.identity();
  }
}
