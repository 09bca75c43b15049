package dev.torc.compat.client;

import dev.torc.compat.process.Cluster;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Starts programs on three nodes and lets them do their jobs at the same time. It kills the first node when each
 * program has done the first half.
 */
public final class JobRun {
  private interface Step {
    void take(UsualJob job) throws Exception;
  }

  private JobRun() {}

  /**
   * Returns the results of the programs.
   *
   * @param type of the programs
   * @param name of the cluster
   * @param programs that are installed
   * @param afterStart is called when all programs have connected
   */
  public static <P extends Enum<P>> Map<P, JsonObject> run(Class<P> type, String name, List<P> programs,
      BiFunction<P, Cluster, UsualJob> start, Consumer<Cluster> afterStart) throws Exception {
    var results = new EnumMap<P, JsonObject>(type);
    var jobs = new ArrayList<UsualJob>();
    try (var cluster = Cluster.start(name, 3, "request.timeout=20s"); var threads = Executors.newCachedThreadPool()) {
      try {
        programs.forEach(it -> jobs.add(start.apply(it, cluster)));
        afterStart.accept(cluster);
        forEach(jobs, threads, UsualJob::firstHalf);
        forEach(jobs, threads, UsualJob::prepareForDeath);
        cluster.kill(0);
        var ended = threads.invokeAll(jobs.stream().map(job -> (Callable<JsonObject>) job::secondHalf).toList());
        for (int i = 0; i < jobs.size(); i++) {
          results.put(programs.get(i), ended.get(i).get());
        }
      } finally {
        jobs.forEach(UsualJob::close);
      }
    }
    return results;
  }

  private static void forEach(List<UsualJob> jobs, ExecutorService threads, Step step) throws Exception {
    for (var ended : threads.invokeAll(jobs.stream().map(job -> (Callable<Object>) () -> {
      step.take(job);
      return job;
    }).toList())) {
      ended.get();
    }
  }
}
