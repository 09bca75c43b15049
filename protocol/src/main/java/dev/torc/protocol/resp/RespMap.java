package dev.torc.protocol.resp;

import java.util.ArrayList;
import java.util.List;

/** Builds a {@link RespValue.MapReply} of named fields, in the order of the calls. */
public final class RespMap {
  private final List<RespValue> pairs = new ArrayList<>();

  public RespMap put(String name, RespValue value) {
    pairs.add(RespValue.bulk(name));
    pairs.add(value);
    return this;
  }

  public RespMap put(String name, String text) {
    return put(name, RespValue.bulk(text));
  }

  public RespMap put(String name, long number) {
    return put(name, RespValue.integer(number));
  }

  public RespValue build() {
    return new RespValue.MapReply(List.copyOf(pairs));
  }
}
