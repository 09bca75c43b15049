package dev.torc.verticles.admission;

import dev.torc.cluster.membership.gossip.Address;
import dev.torc.cluster.network.wire.bytes.FrameAssembler;
import dev.torc.cluster.network.wire.bytes.FrameQueue;
import dev.torc.verticles.config.PeerSettings;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.Handshake;
import dev.torc.verticles.security.Handshake.Demand;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.Handshake.Session.Part;
import dev.torc.verticles.security.RefusalLog;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.slf4j.LoggerFactory;

/**
 * One question to the peer port of another node and its answer, on a connection of their own. All methods block. Their
 * result is empty if the other node closes the connection instead of an answer.
 */
public final class PeerCall {
  /** A node that neither connects nor answers a first question in this time counts as silent. */
  public static final int PROBE_MILLIS = 1_000;
  /** The longest answer has some hundred bytes for each member, and the users. */
  private static final int LONGEST = 16 << 20;
  private static final int PIECE = 64 << 10;

  private final RefusalLog refusals = new RefusalLog(LoggerFactory.getLogger(PeerCall.class));
  private final PeerSettings settings;
  private final ClusterKey key;

  /** The two nodes have no secret in common. */
  public static final class NoProofException extends IOException {
    private static final long serialVersionUID = 1L;

    private NoProofException(String reason) {
      super(reason);
    }
  }

  private interface Talk {
    Optional<byte[]> over(Socket socket) throws IOException;
  }

  public PeerCall(PeerSettings settings, ClusterKey key) {
    this.settings = settings;
    this.key = key;
  }

  /**
   * Proves the cluster key if one of the two nodes demands it.
   *
   * @param timeoutMillis for each frame
   */
  public Optional<byte[]> ask(Address node, byte[] question, int timeoutMillis) throws IOException {
    if (key.isDemanded()) {
      return askWithKey(node, question, timeoutMillis);
    }
    var answer = askOpenly(node, question, timeoutMillis);
    var demand = answer.flatMap(Demand::in);
    if (demand.isEmpty()) {
      return answer;
    }
    var proved = askWithKey(node, question, timeoutMillis);
    if (proved.isPresent() && demand.get() == Demand.OF_MEMBER) {
      // The cluster has closed while this node was away.
      key.close();
    }
    return proved;
  }

  /** Without a proof. The answer may be a {@link Demand}. */
  Optional<byte[]> askOpenly(Address node, byte[] question, int timeoutMillis) throws IOException {
    return call(node, timeoutMillis, socket -> exchange(socket, question));
  }

  Optional<byte[]> askWithKey(Address node, byte[] question, int timeoutMillis) throws IOException {
    var own = key.own().orElseThrow(() -> new NoProofException(node + " demands the cluster key"));
    try {
      return askSealed(node, Purpose.CALL, "", own, question, timeoutMillis);
    } catch (NoProofException refused) {
      var answer = askSealed(node, Purpose.CALL, "", key.next().orElseThrow(() -> refused), question, timeoutMillis);
      // The cluster has completed the renewal of its key while this node was away.
      answer.ifPresent(proved -> key.useNext());
      return answer;
    }
  }

  /** The question leaves only after the other node has proved the secret. */
  Optional<byte[]> askSealed(Address node, Purpose purpose, String subject, String secret, byte[] question,
      int timeoutMillis) throws IOException {
    return call(node, timeoutMillis, socket -> {
      var caller = new Handshake.Caller(purpose, subject, secret);
      var reply = exchange(socket, caller.opening());
      if (reply.isEmpty()) {
        return reply;
      }
      var session = reply.filter(Handshake::begins).flatMap(caller::onReply)
          .orElseThrow(() -> new NoProofException(node + " does not have the cluster key of this node"));
      return exchange(socket, session.confirmation(), session.seal(Part.QUESTION, question))
          .map(answer -> session.open(Part.ANSWER, answer));
    });
  }

  /** While TLS is optional, a second attempt goes without it. */
  private Optional<byte[]> call(Address node, int timeoutMillis, Talk talk) throws IOException {
    boolean isSecure = settings.tls().isFirstSecure();
    boolean isLast = settings.tls().isNextSecure(isSecure) == isSecure;
    try {
      var answer = call(node, timeoutMillis, talk, isSecure);
      if (answer.isPresent() || isLast) {
        return answer;
      }
    } catch (SSLException | EOFException | SocketException refused) {
      if (isLast) {
        refusals.onFailure(node.toString(), refused);
        throw refused;
      }
    }
    return call(node, timeoutMillis, talk, !isSecure);
  }

  private Optional<byte[]> call(Address node, int timeoutMillis, Talk talk, boolean isSecure) throws IOException {
    try (var plain = new Socket()) {
      if (settings.source().isPresent()) {
        plain.bind(new InetSocketAddress(settings.source().get(), 0));
      }
      plain.connect(new InetSocketAddress(node.host(), node.port()), PROBE_MILLIS);
      plain.setSoTimeout(timeoutMillis);
      plain.setTcpNoDelay(true);
      return talk.over(settings.tls().connect(plain, isSecure));
    }
  }

  /** Sends the frames and reads one. */
  private static Optional<byte[]> exchange(Socket socket, byte[]... sent) throws IOException {
    var out = new FrameQueue(LONGEST, LONGEST);
    Arrays.stream(sent).forEach(out::offer);
    socket.getOutputStream().write(out.next());
    var frames = new FrameAssembler(LONGEST, LONGEST);
    var piece = new byte[PIECE];
    for (int read = socket.getInputStream().read(piece); read > 0; read = socket.getInputStream().read(piece)) {
      var whole = frames.feed(Arrays.copyOf(piece, read));
      if (!whole.isEmpty()) {
        return Optional.of(whole.getFirst());
      }
    }
    return Optional.empty();
  }
}
