package dev.torc.verticles.metrics;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;

/** The figures of the event loops. Each loop updates its own once a second. */
public final class LoopFigures {

  /**
   * @param openOperations requests that the coordinator of the loop has not answered
   * @param readyLinks peers to which the loop is connected
   * @param peerQueueBytes bytes that wait to be sent to peers
   */
  public record Figures(int openOperations, int readyLinks, long peerQueueBytes) {
    static final Figures NONE = new Figures(0, 0, 0);
  }

  /** The figures of one loop. Only that loop writes them. */
  public static final class LatestFigures {
    private volatile Figures latest = Figures.NONE;

    public void set(Figures figures) {
      latest = figures;
    }
  }

  private final List<LatestFigures> loops = new CopyOnWriteArrayList<>();

  public LatestFigures register() {
    var loop = new LatestFigures();
    loops.add(loop);
    return loop;
  }

  long sum(ToLongFunction<Figures> figure) {
    return loops.stream().mapToLong(loop -> figure.applyAsLong(loop.latest)).sum();
  }
}
