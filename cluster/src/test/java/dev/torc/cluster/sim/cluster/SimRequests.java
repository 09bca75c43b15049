package dev.torc.cluster.sim.cluster;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.port.Loop;
import dev.torc.cluster.path.port.ReadSizes;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.runtime.effect.Effect;
import dev.torc.protocol.Bytes;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/** Carries the requests of one connection to the coordinator of its event loop. */
public final class SimRequests implements Requests, ReadSizes {
  /** Lets a judge see what commands have become. */
  public interface Observer {
    /** The result gets the outcome, or null if the node goes down first. */
    Consumer<Outcome> onRequest(Request request);
  }

  private final SimNode node;
  private final long line;
  private final Loop loop;
  Observer observer = request -> outcome -> {};

  SimRequests(SimNode node, long line, Loop loop) {
    this.node = node;
    this.line = line;
    this.loop = loop;
  }

  @Override
  public void request(Request request, Consumer<Outcome> outcome) {
    node.useLoopOf(line);
    node.cluster().clients().beginIn(loop.scopes().scope(), 1);
    node.cluster().clients().ask(node.index(), request, -1, false, nextStep(request, outcome));
  }

  @Override
  public void requestAll(List<? extends Request> requests, ObjIntConsumer<Outcome> outcomes) {
    var steps = new IdentityHashMap<Request, Consumer<Outcome>>();
    IntStream.range(0, requests.size()).forEach(
        place -> steps.put(requests.get(place), nextStep(requests.get(place), it -> outcomes.accept(it, place))));
    node.useLoopOf(line);
    node.cluster().clients().beginIn(loop.scopes().scope(), requests.size());
    node.cluster().clients().askAll(node.index(), List.copyOf(requests),
        requests.stream().mapToLong(it -> -1).toArray(),
        (request, outcome) -> steps.get(request).accept(outcome));
  }

  private Consumer<Outcome> nextStep(Request request, Consumer<Outcome> step) {
    var scope = loop.scopes().scope();
    return observer.onRequest(request)
        .andThen(outcome -> loop.later(() -> scope.resume(() -> step.accept(SimPrograms.withoutHead(outcome)))));
  }

  @Override
  public void onSeen(long hlc) {
    node.useLoopOf(line);
    node.onSeen(hlc);
  }

  @Override
  public boolean reachesMajority(Key key) {
    return node.coordinator().reachesMajority(key, node.moment());
  }

  @Override
  public int format() {
    return node.coordinator().format();
  }

  @Override
  public void announce(Effect.Event event) {
    node.cluster().count(event);
  }

  @Override
  public long knownBytes(Bytes key) {
    return 0;
  }

  @Override
  public long expectedBytes(Bytes key) {
    return 0;
  }

  @Override
  public void onRead(Bytes key, long bytes) {}

  @Override
  public long mostOpenBytes() {
    return Long.MAX_VALUE;
  }
}
