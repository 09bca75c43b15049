package dev.torc.verticles.console;

import dev.torc.cluster.data.key.Key;
import dev.torc.cluster.data.time.Hlc;
import dev.torc.cluster.data.version.Content;
import dev.torc.cluster.data.version.Outlines;
import dev.torc.cluster.data.version.Sibling;
import dev.torc.cluster.network.message.ChosenLevels;
import dev.torc.cluster.network.message.Outcome;
import dev.torc.cluster.network.message.Request;
import dev.torc.cluster.path.KeyCommands;
import dev.torc.cluster.path.port.Requests;
import dev.torc.cluster.path.request.OutcomeReplies;
import dev.torc.protocol.resp.RespValue;
import dev.torc.verticles.client.command.NodeState;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;

/**
 * Asks the replicas of a key what each of them holds, as KV.EXPLAIN does. It repairs nothing.
 *
 * @param loop the event loop of the requests
 */
public record KeyLookup(NodeState node, Context loop, Requests requests, KeyCommands commands) {

  /** From any thread. It fails with the error that a client would get. */
  Future<JsonObject> of(Key key) {
    var found = Promise.<JsonObject>promise();
    var request = new Request.Explain(key, node.requirements().of(key.bytes(), ChosenLevels.NONE).read());
    loop.runOnContext(nothing -> requests.request(request, outcome -> {
      if (outcome instanceof Outcome.Explained explained) {
        found.complete(JsonObject.of("slot", key.slot(), "replicas",
            new JsonArray(explained.replicas().stream().map(this::copy).toList())));
      } else {
        found.fail(((RespValue.Error) OutcomeReplies.error(outcome)).text());
      }
    }));
    return found.future();
  }

  /** The siblings are null without an answer. */
  private JsonObject copy(Outcome.Explained.Copy copy) {
    return JsonObject.of("id", copy.node().toString(), "name", node.view().name(copy.node()), "error", copy.error(),
        "isInSync", copy.inSync(), "siblings", copy.record().or(copy::outline)
            .map(held -> new JsonArray(held.ranked().reversed().stream().map(this::sibling).toList()))
            .orElse(null));
  }

  private JsonObject sibling(Sibling sibling) {
    var content = sibling.content();
    long now = node.wallMillis();
    boolean isLive = content.isLive(now);
    boolean isString = isLive && !content.isCollection();
    var type = content.isCount() ? "counter" : content.collection().type().word();
    return JsonObject.of("type", isLive ? type : content.isExpired(now) ? "expired" : "deleted",
        "value", isString && !Outlines.isOmitted(sibling) ? value(content) : null,
        "bytes", isString ? content.payload().size() : null, "isLive", isLive,
        "ttlMillis", isLive && content.expiresAtMillis() != Content.NEVER ? content.expiresAtMillis() - now : null,
        "writtenAtMillis", Hlc.millis(sibling.dot().hlc()), "dot", sibling.dot().toString());
  }

  private static String value(Content content) {
    return content.isCount() ? Long.toString(content.counter().number()) : ShownText.ofValue(content.value());
  }
}
