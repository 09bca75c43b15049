package dev.torc.cluster.sim.cluster;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespValue;
import dev.torc.protocol.resp.RespVersion;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a client gets for a command.
 *
 * @param text in RESP2, with a space for each end of a line
 */
public record SimReply(String text) {
  /** The node has gone down first. */
  public static final SimReply LOST = new SimReply("-UNCERTAIN the connection has ended");

  private static final Pattern REFUSAL = Pattern
      .compile("-(CLUSTERDOWN|TRYAGAIN|NOREPLICAS|BUSY |LOADING|BADCONTEXT|ERR disk:|ERR .*siblings).*");
  private static final Pattern BULK = Pattern.compile("\\$\\d+ (\\S*)");

  static SimReply of(RespValue reply) {
    var encoded = new RespBuffer();
    RespEncoder.encode(reply, RespVersion.RESP2, encoded);
    return new SimReply(SimPrograms.oneLine(Bytes.of(encoded.take()).text()));
  }

  /** Whether the command may be applied, now or later. */
  public boolean isUncertain() {
    return text.startsWith("-UNCERTAIN");
  }

  /** Whether the cluster has not run the command. */
  public boolean isRefused() {
    return REFUSAL.matcher(text).matches();
  }

  /** Whether the command has run. Its result may be one of Redis's errors. */
  public boolean isResult() {
    return !isUncertain() && !isRefused();
  }

  public boolean isWrongType() { return text.startsWith("-WRONGTYPE") || text.startsWith("-" + Errors.NO_DOCUMENT); }

  /** All strings in it, in their order. */
  public List<String> strings() {
    return BULK.matcher(text).results().map(it -> it.group(1)).toList();
  }

  /** An integer, or the number in a string. It is 0 for nil and for OK. */
  public long number() {
    return Long.parseLong(text.startsWith(":") ? text.substring(1) : strings().stream().findFirst().orElse("0"));
  }

  @Override
  public String toString() {
    return text;
  }
}
