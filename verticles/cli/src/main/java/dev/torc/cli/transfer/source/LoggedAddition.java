package dev.torc.cli.transfer.source;

import static dev.torc.verticles.transfer.KeyServer.words;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.MessageName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A logged XADD of an idempotent producer. The source has replaced its star by the id of the entry, and a client may
 * not send IDMP with an id. So the cluster gets an XADD, an XIDMPRECORD, and then the trimming, which may remove the
 * entry.
 *
 * @param producer the word IDMP or IDMPAUTO with its arguments
 * @param trimming the options that XTRIM has too
 * @param rest the id and the fields
 */
record LoggedAddition(Bytes key, List<Bytes> producer, List<Bytes> trimming, List<Bytes> rest) {
  /** Empty if the command names no producer. */
  private static Optional<LoggedAddition> of(List<Bytes> words) {
    List<Bytes> producer = List.of();
    var trimming = new ArrayList<Bytes>();
    for (int at = 2, size; at + 2 < words.size(); at += size) {
      var option = words.get(at).text().toUpperCase(Locale.ROOT);
      size = switch (option) {
        case "IDMP" -> 3;
        case "IDMPAUTO" -> 2;
        case "MAXLEN", "MINID", "LIMIT" -> words.get(at + 1).text().matches("[=~]") ? 3 : 2;
        case "NOMKSTREAM", "KEEPREF", "DELREF", "ACKED" -> 1;
        default -> 0;
      };
      if (size == 0) {
        return producer.isEmpty()
            ? Optional.empty()
            : Optional.of(new LoggedAddition(words.get(1), producer, trimming, words.subList(at, words.size())));
      } else if (option.startsWith("IDMP")) {
        producer = words.subList(at, at + size);
      } else if (!option.equals("NOMKSTREAM")) {
        trimming.addAll(words.subList(at, at + size));
      }
    }
    return Optional.empty();
  }

  /**
   * The words as a valid request, which the import can check. The star returns, and the id becomes the first field. No
   * words are left of a duplicate, which the source logs with its star.
   */
  static List<Bytes> asRequest(List<Bytes> logged) {
    return of(logged).map(it -> it.rest.getFirst().isWord("*")
        ? List.<Bytes>of()
        : join(words("XADD", it.key), it.producer, it.trimming, words("*", "id"), it.rest)).orElse(logged);
  }

  /** @param request what {@link #asRequest} has returned */
  static List<List<Bytes>> pieces(List<Bytes> request) {
    return of(request).map(LoggedAddition::commands).orElse(List.of(request));
  }

  private List<List<Bytes>> commands() {
    var id = rest.get(2);
    var fields = rest.subList(3, rest.size());
    var name = producer.getFirst().isWord("IDMP") ? producer.getLast() : MessageName.of(fields);
    var commands = new ArrayList<>(
        List.of(join(words("XADD", key, id), fields), words("XIDMPRECORD", key, producer.get(1), name, id)));
    if (trimming.stream().anyMatch(it -> it.isWord("MAXLEN") || it.isWord("MINID"))) {
      commands.add(join(words("XTRIM", key), trimming));
    }
    return commands;
  }

  @SafeVarargs
  @SuppressWarnings("varargs")
  private static List<Bytes> join(List<Bytes>... parts) {
    return Stream.of(parts).flatMap(List::stream).toList();
  }
}
