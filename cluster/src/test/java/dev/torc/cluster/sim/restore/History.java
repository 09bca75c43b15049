package dev.torc.cluster.sim.restore;

import dev.torc.cluster.sim.cluster.SimReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/**
 * The writes of all clients. Each has a number of its own, and leaves it in all of its keys. So restored keys show
 * which writes they have. The history knows only commands, replies and the true time.
 */
final class History {
  /** The bound of a cut, beyond the error of the clocks. */
  private static final long MARGIN_MILLIS = 1_000;

  /** One command or transaction that writes. */
  static final class Write {
    final String text;
    /** For each of its keys or elements, whether restored keys have it. Empty if its reply does not say enough. */
    final BiFunction<RestoredKeys, Optional<SimReply>, List<Boolean>> traces;
    final long sentMillis;
    /** The writes that it has read or overwritten. */
    final List<Write> read = new ArrayList<>();
    /** The last write of its connection, and those that the connection has read since. */
    final List<Write> earlier = new ArrayList<>();
    private Optional<SimReply> reply = Optional.empty();
    private long answeredMillis = Long.MAX_VALUE;

    private Write(String text, BiFunction<RestoredKeys, Optional<SimReply>, List<Boolean>> traces, long sentMillis) {
      this.text = text;
      this.traces = traces;
      this.sentMillis = sentMillis;
    }

    void onReply(SimReply got, long millis) {
      reply = Optional.of(got);
      answeredMillis = got.isResult() ? millis : Long.MAX_VALUE;
    }

    private List<Boolean> tracesIn(RestoredKeys keys) {
      return traces.apply(keys, reply.filter(SimReply::isResult));
    }

    @Override
    public String toString() {
      return text + " → " + reply.map(SimReply::text).orElse("no reply");
    }
  }

  private final List<Write> writes = new ArrayList<>();

  /** The number of the next write. */
  int nextNumber() {
    return writes.size() + 1;
  }

  Write add(String text, BiFunction<RestoredKeys, Optional<SimReply>, List<Boolean>> traces, long sentMillis) {
    writes.add(new Write(text, traces, sentMillis));
    return writes.getLast();
  }

  /** @param entry the number of a write, perhaps with a sign */
  Write writeOf(String entry) {
    return writes.get(Math.abs(Integer.parseInt(entry)) - 1);
  }

  long acknowledged() {
    return writes.stream().filter(it -> it.answeredMillis != Long.MAX_VALUE).count();
  }

  /** @param errorMillis no clock has been further from the true time */
  void judge(RestoredKeys keys, long atMillis, long errorMillis, BiConsumer<Promise, String> broken) {
    for (var write : writes) {
      var traces = write.tracesIn(keys);
      boolean isThere = traces.contains(true);
      boolean isMissing = traces.contains(false);
      if (isThere && isMissing) {
        broken.accept(Promise.IS_WHOLE, write + " has left " + traces);
      }
      if (isMissing && write.answeredMillis < atMillis - errorMillis - MARGIN_MILLIS) {
        broken.accept(Promise.IS_ON_TIME, write + " is missing " + (atMillis - write.answeredMillis) + " ms later");
      }
      if (isThere && write.sentMillis > atMillis + errorMillis + MARGIN_MILLIS) {
        broken.accept(Promise.IS_ON_TIME, write + " is there " + (write.sentMillis - atMillis) + " ms earlier");
      }
      if (isThere && write.reply.filter(SimReply::isRefused).isPresent()) {
        broken.accept(Promise.REVIVES_NOTHING, write + " is there");
      }
      if (isThere) {
        missing(write.read, keys).ifPresent(it -> broken.accept(Promise.HAS_WHAT_IT_HAS_READ, write + " lacks " + it));
        missing(write.earlier, keys)
            .ifPresent(it -> broken.accept(Promise.FOLLOWS_ITS_CONNECTION, write + " lacks " + it));
      }
    }
  }

  private static Optional<Write> missing(List<Write> needed, RestoredKeys keys) {
    return needed.stream().filter(it -> it.tracesIn(keys).contains(false)).findFirst();
  }
}
