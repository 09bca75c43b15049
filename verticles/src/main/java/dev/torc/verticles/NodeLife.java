package dev.torc.verticles;

import dev.torc.cluster.data.policy.PolicyTable;
import dev.torc.cluster.membership.start.Start;
import dev.torc.cluster.membership.start.StartEffect;
import dev.torc.cluster.membership.start.StartEffect.Role;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.wire.gossip.MembershipNotice;
import dev.torc.engine.RocksEngine;
import dev.torc.verticles.client.command.NodeState;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.start.Inquiry;
import dev.torc.verticles.start.StartException;
import dev.torc.verticles.start.StartFiles;
import dev.torc.verticles.time.FileTime;
import dev.torc.verticles.time.SystemClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node of a process: one {@link TorcNode}, or several after each other. This is the shell of {@link Start}. One
 * thread performs its effects, and waits for each. The connections of clients end between two nodes, as in any restart.
 */
public final class NodeLife {
  private static final Logger LOG = LoggerFactory.getLogger(NodeLife.class);
  private static final int MAX_EVENTS = 64;

  private final NodeConfig config;
  private final Consumer<End> exit;
  private final Start start;
  private final StartFiles files;
  private final OwnRestore restore;
  private final BlockingQueue<Supplier<List<StartEffect>>> events = new ArrayBlockingQueue<>(MAX_EVENTS);
  /** It belongs to no event loop, because a failed start ends all event loops before it reports the failure. */
  private final Promise<NodeLife> serving = Promise.promise();
  private Inquiry inquiry;
  /** Receives the events of the running node; null while none runs. */
  private Events running;
  /** Failed while no node runs. */
  private Future<TorcNode> node = closed();
  private volatile boolean isStopping;

  /** Why a node has ended by itself. */
  public enum End {
    LEFT,
    SHUT_DOWN,
    FAILED
  }

  private NodeLife(NodeConfig config, Consumer<End> exit) {
    this.exit = exit;
    this.config = config;
    this.start = new Start(NodeSettings.start(config), new SecureRandom());
    this.files = new StartFiles(config.data());
    this.restore = new OwnRestore(config);
  }

  /**
   * Succeeds when the node accepts connections. It serves requests once it is a member. If the start fails, everything
   * is closed again.
   */
  public static Future<NodeLife> start(NodeConfig config) {
    return start(config, end -> TorcNode.exit(end == End.FAILED ? 1 : 0));
  }

  /** @param exit called when the node has ended by itself, in a process that continues without it */
  public static Future<NodeLife> start(NodeConfig config, Consumer<End> exit) {
    var life = new NodeLife(config, exit);
    Thread.ofPlatform().daemon().name("torc-start").start(life::run);
    return life.serving.future();
  }

  private void run() {
    try {
      restore.goOn();
      inquiry = new Inquiry(config);
      while (!isStopping) {
        perform(state().map(NodeState::view).map(view -> start.onTick(view.members(), view::isAlive, SystemClock.now()))
            .orElseGet(() -> start.onTick(List.of(), any -> true, SystemClock.now())));
        var event = events.poll(Start.ROUND_MILLIS / 3, TimeUnit.MILLISECONDS);
        perform(event == null ? List.of() : event.get());
      }
    } catch (ExecutionException failed) {
      onFailure(failed.getCause());
    } catch (InterruptedException | RuntimeException | Error failed) {
      onFailure(failed);
    }
  }

  private void perform(List<StartEffect> effects) throws ExecutionException, InterruptedException {
    for (var effect : effects) {
      if (!isStopping) {
        perform(perform(effect));
      }
    }
  }

  /** Returns the effects that follow from its result. */
  private List<StartEffect> perform(StartEffect effect) throws ExecutionException, InterruptedException {
    switch (effect) {
      case StartEffect.Ask ask -> {
        var refusal = inquiry.findKey(ask, running != null);
        return start.onAnswers(inquiry.ask(ask.nodes()), refusal, SystemClock.now());
      }
      case StartEffect.Join join -> {
        var self = NodeSettings.self(config, files.next(Role.MEMBER), 0);
        return start.onJoinAnswer(self.id(), inquiry.join(join.member(), self), SystemClock.now());
      }
      case StartEffect.ChooseBackup choose -> {
        return start.onBackup(restore.choose(choose));
      }
      case StartEffect.PrepareRestored prepare -> {
        restore.prepare(prepare.nonce());
        return List.of();
      }
      default -> {
        var next = performLocally(effect);
        if (effect instanceof StartEffect.Open) {
          watch(await(node), running);
        } else if (effect instanceof StartEffect.Close) {
          await(node.otherwiseEmpty());
        }
        return next;
      }
    }
  }

  /** It holds the lock, so that nothing opens or changes the directory after a stop. */
  private synchronized List<StartEffect> performLocally(StartEffect effect) {
    if (isStopping) {
      return List.of();
    }
    switch (effect) {
      case StartEffect.Read read -> {
        if (running == null) {
          files.requireClosed();
        }
        return start.onDirectory(files.read());
      }
      case StartEffect.CheckWrites check -> {
        return start.onWrites(RocksEngine.holdsWrites(config.data()));
      }
      case StartEffect.SendNotice it -> inquiry.send(it.to(), it.notice());
      case StartEffect.KeepOrigin it -> files.keep(it.origin());
      case StartEffect.KeepNotice it -> files.keep(it.notice());
      case StartEffect.KeepPolicies it -> keep(it.policies());
      case StartEffect.RestoreIdentity it -> files.restoreIdentity(it.self());
      case StartEffect.TakeOver it -> files.takeOver(it.former(), it.state());
      case StartEffect.InstallRestored install -> restore.install(inquiry.key());
      case StartEffect.Supersede it ->
        RocksEngine.follow(it.verdict(), config.data(), SystemClock.wallMillis(), FileTime.now());
      case StartEffect.Abandon abandon -> {
        files.abandon();
        inquiry = new Inquiry(config);
      }
      case StartEffect.Remove remove -> System.err.println("torc: this node has left the cluster; its files are in "
          + RocksEngine.setLeftFilesAside(config.data(), FileTime.now()));
      case StartEffect.Open open -> {
        running = new Events();
        node = TorcNode.start(config, open, inquiry.key(), running);
      }
      case StartEffect.Confirm confirm -> node.result().confirm();
      case StartEffect.Close close -> {
        running = null;
        node = node.compose(TorcNode::stop).transform(stopped -> closed());
      }
      case StartEffect.Warn it -> LOG.warn(it.text());
      case StartEffect.Wait it -> LOG.warn("this node waits: {}", it.why());
      case StartEffect.Fail it -> throw new StartException(it.reason());
      case StartEffect.Leave leave -> {
        isStopping = true;
        serving.tryFail(new StartException("this node was removed from the cluster. torc join adds a new node here"));
        serving.future().onSuccess(served -> exit.accept(End.LEFT));
      }
      case StartEffect.ChooseBackup choose -> throw new IllegalArgumentException("it waits for the target");
      case StartEffect.PrepareRestored prepare -> throw new IllegalArgumentException("it waits for the target");
      case StartEffect.Ask ask -> throw new IllegalArgumentException("it waits for other nodes");
      case StartEffect.Join join -> throw new IllegalArgumentException("it waits for other nodes");
    }
    return List.of();
  }

  private void keep(PolicyTable policies) {
    state().ifPresentOrElse(it -> it.shared().enforce(policies.entries(), () -> {}), () -> files.keep(policies));
  }

  /** A node opens its ports for clients before the start has ended. */
  private void watch(TorcNode opened, Events its) {
    opened.serving().onSuccess(served -> serving.tryComplete(this)).onFailure(failed -> its.post(() -> {
      onFailure(failed);
      return List.of();
    }));
  }

  private void onFailure(Throwable failure) {
    if (isStopping) {
      return;
    }
    halt().onComplete(halted -> {
      if (serving.tryFail(failure)) {
        return;
      }
      if (failure instanceof StartException) {
        System.err.println("torc: " + failure.getMessage());
      } else {
        LOG.error("the node cannot start again: {}", failure.getMessage(), failure);
      }
      exit.accept(End.FAILED);
    });
  }

  /** The events of one node. They are dropped when that node has ended. */
  private final class Events implements TorcNode.Listener {
    @Override
    public void onOutlived(long generation, List<Member> members) {
      post(() -> start.onOutlived(generation, members));
    }

    @Override
    public void onRefused(String reason, List<Member> members) {
      post(() -> start.onRefused(reason, members));
    }

    @Override
    public void onRemoved() {
      post(start::onRemoved);
    }

    /** Notices are repeated, so they leave room for the other events. */
    @Override
    public void onMembershipNotice(MembershipNotice notice) {
      if (events.size() < MAX_EVENTS / 2) {
        post(() -> start.onMembershipNotice(notice));
      }
    }

    /** It uses a thread of its own, as a signal does, because the event loop of the client ends with the node. */
    @Override
    public void onShutdown() {
      Thread.ofPlatform().name("torc-shutdown").start(NodeLife.this::shutDown);
    }

    private void post(Supplier<List<StartEffect>> event) {
      events.offer(() -> running == this ? event.get() : List.of());
    }
  }

  private synchronized void shutDown() {
    if (!isStopping) {
      stop().onComplete(stopped -> exit.accept(End.SHUT_DOWN));
    }
  }

  /** Empty while no node runs. */
  synchronized Optional<NodeState> state() {
    return Optional.ofNullable(node.result()).map(TorcNode::state);
  }

  /** Lets the clients move to other nodes first. */
  public Future<Void> stop() {
    return end(TorcNode::retire);
  }

  /** Stops without notice to clients and members. Open requests get no reply. */
  public Future<Void> halt() {
    return end(TorcNode::stop);
  }

  private synchronized Future<Void> end(Function<TorcNode, Future<Void>> how) {
    isStopping = true;
    var ended = node.transform(begun -> begun.succeeded() ? how.apply(begun.result()) : Future.<Void>succeededFuture());
    node = ended.transform(stopped -> closed());
    return ended;
  }

  /** Cuts the running node off from all other nodes, or ends that. Clients still reach it. */
  public synchronized void cutOff(boolean isCut) {
    node.onSuccess(running -> running.cable().pull(isCut));
  }

  private static Future<TorcNode> closed() {
    return Future.failedFuture("no node runs");
  }

  private static <T> T await(Future<T> future) throws ExecutionException, InterruptedException {
    return future.toCompletionStage().toCompletableFuture().get();
  }
}
