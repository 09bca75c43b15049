package dev.torc.cli.transfer.source;

import java.util.UUID;

/** A place among the commands of a source, with the database that is selected there. */
public record Checkpoint(long offset, int database) {
  public static Checkpoint of(String text) {
    var words = text.split(" ", -1);
    return new Checkpoint(Long.parseLong(words[0]), Integer.parseInt(words[1]));
  }

  /** No two calls give the same text. So the text in the cluster shows which request has written it. */
  public String uniqueText() {
    return offset + " " + database + " " + UUID.randomUUID();
  }
}
