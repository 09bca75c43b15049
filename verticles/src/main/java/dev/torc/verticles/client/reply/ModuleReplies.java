package dev.torc.verticles.client.reply;

import dev.torc.protocol.RedisVersion;
import dev.torc.protocol.resp.RespMap;
import dev.torc.protocol.resp.RespValue;
import java.util.List;

/** The modules of Redis whose commands Torc has: JSON. */
public final class ModuleReplies {
  private ModuleReplies() {}

  /** For MODULE LIST and HELLO. As in Redis, a module that is built in has an empty path. */
  public static RespValue list(RedisVersion version) {
    return RespValue.array(version.jsonVersion().stream().mapToObj(number -> new RespMap()
        .put("name", RedisVersion.JSON_MODULE).put("ver", number).put("path", "").put("args", RespValue.EMPTY_ARRAY)
        .build()).toList());
  }

  /** The values of the lines {@code module} in INFO. */
  public static List<String> lines(RedisVersion version) {
    return version.jsonVersion().stream().mapToObj(
        number -> "name=" + RedisVersion.JSON_MODULE + ",ver=" + number
            + ",api=1,filters=0,usedby=[],using=[],options=[]")
        .toList();
  }
}
