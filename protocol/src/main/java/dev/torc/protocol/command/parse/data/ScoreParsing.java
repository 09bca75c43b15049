package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.SortedSetCommand.Add;
import dev.torc.protocol.command.SortedSetCommand.IncrBy;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The commands that set scores: ZADD and ZINCRBY. */
public final class ScoreParsing {
  private boolean nx;
  private boolean xx;
  private boolean gt;
  private boolean lt;
  private boolean countsChanges;
  private boolean increments;

  private ScoreParsing() {}

  public static Command add(List<Bytes> words) {
    return parse(words, new ScoreParsing());
  }

  /** Redis looks for the options of ZADD here, too. So {@code ZINCRBY key NX member} is a syntax error. */
  public static Command incrBy(List<Bytes> words) {
    var options = new ScoreParsing();
    options.increments = true;
    return parse(words, options);
  }

  private static Command parse(List<Bytes> words, ScoreParsing options) {
    int first = 2;
    while (first < words.size() && options.take(words.get(first))) {
      first++;
    }
    int rest = words.size() - first;
    Words.refuseIf(rest == 0 || rest % 2 == 1, Errors.SYNTAX);
    var rule = options.rule();
    Words.refuseIf(options.increments && rest > 2, Errors.INCR_ONE);
    var members = new ArrayList<ScoredMember>(rest / 2);
    for (int i = first; i < words.size(); i += 2) {
      members.add(new ScoredMember(words.get(i + 1), score(words.get(i))));
    }
    return options.increments
        ? new IncrBy(words.get(1), members.getFirst().member(), members.getFirst().score(), rule)
        : new Add(words.get(1), List.copyOf(members), rule, options.countsChanges);
  }

  /** False if the word is not an option, so that the scores begin. */
  private boolean take(Bytes word) {
    switch (word.size() > 4 ? "" : word.text().toUpperCase(Locale.ROOT)) {
      case "NX" -> nx = true;
      case "XX" -> xx = true;
      case "GT" -> gt = true;
      case "LT" -> lt = true;
      case "CH" -> countsChanges = true;
      case "INCR" -> increments = true;
      default -> {
        return false;
      }
    }
    return true;
  }

  private ScoreRule rule() {
    Words.refuseIf(nx && xx, Errors.NX_AND_XX);
    Words.refuseIf(nx && (gt || lt) || gt && lt, Errors.SCORE_RULES);
    return new ScoreRule(nx, xx, gt, lt);
  }

  private static double score(Bytes word) {
    return Scores.parse(word).orElseThrow(() -> new RefusedException(Errors.NOT_A_FLOAT));
  }
}
