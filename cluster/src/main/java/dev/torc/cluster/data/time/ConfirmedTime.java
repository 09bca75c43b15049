package dev.torc.cluster.data.time;

/**
 * The time of day on which a majority of a node and its monitors has agreed. It advances with the steady clock. All
 * decisions about data use it in place of the machine's clock, so a jump of that clock changes nothing.
 */
public sealed interface ConfirmedTime {

  /** Until the first agreement after a start. */
  ConfirmedTime NONE = new Machine(false);

  /** A cluster of one node follows its own clock, as Redis does. */
  ConfirmedTime ALONE = new Machine(true);

  /** The moment for a reading of the machine's clocks. */
  Moment at(long steadyMillis, long machineMillis);

  record Machine(boolean isConfirmed) implements ConfirmedTime {
    @Override
    public Moment at(long steadyMillis, long machineMillis) {
      return new Moment(steadyMillis, machineMillis, isConfirmed);
    }
  }

  /** @param offsetMillis the time of day minus the steady time */
  record Agreed(long offsetMillis) implements ConfirmedTime {

    /** A smaller difference is no jump: the two clocks are read one after the other. */
    private static final long JUMP_MILLIS = 100;

    @Override
    public Moment at(long steadyMillis, long machineMillis) {
      long expected = steadyMillis + offsetMillis;
      return new Moment(steadyMillis, Math.abs(machineMillis - expected) < JUMP_MILLIS ? machineMillis : expected);
    }
  }
}
