package dev.torc.commands.type;

import dev.torc.commands.algorithm.GeoArea;
import dev.torc.commands.keyspace.KeyElement;
import dev.torc.commands.keyspace.SortPosition;
import dev.torc.commands.run.CommandError;
import dev.torc.commands.run.CommandRun;
import dev.torc.commands.run.OpenCollection;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.GeoPoint;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.StoredScore;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.GeoCommand;
import dev.torc.protocol.resp.RespValue;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** The GEO commands. A search reads the ranges of scores of the cells that cover its shape. */
public record GeoSets(CommandRun run) {
  private static final int DISTANCE_DIGITS = 4;
  private static final long DISTANCE_SCALE = 10_000;
  /** A search with a count sorts what it has found, and drops the rest, when it holds so many more. */
  private static final int SPARE = 1_000;

  private record Found(ScoredMember member, double meters) {}

  public RespValue execute(GeoCommand command) {
    return switch (command) {
      case GeoCommand.Positions it -> each(it.key(), it.members(), GeoSets::position, RespValue.NIL_ARRAY);
      case GeoCommand.Geohashes it ->
        each(it.key(), it.members(), point -> RespValue.bulk(point.geohash()), RespValue.NIL);
      case GeoCommand.Distance it -> {
        var set = run.view(it.key(), ValueType.SORTED_SET);
        var to = point(set, it.to());
        yield point(set, it.from()).flatMap(from -> to.map(end -> GeoArea.meters(from, end)))
            .map(meters -> distance(meters / it.unitMeters())).orElse(RespValue.NIL);
      }
      case GeoCommand.Search search -> search(search);
    };
  }

  private RespValue each(Bytes key, List<Bytes> members, Function<GeoPoint, RespValue> present, RespValue absent) {
    var set = run.view(key, ValueType.SORTED_SET);
    run.count(members.size(), 0);
    return RespValue.array(members.stream().map(member -> point(set, member).map(present).orElse(absent)).toList());
  }

  private static Optional<GeoPoint> point(OpenCollection set, Bytes member) {
    return set.find(member).map(found -> GeoPoint.ofScore(found.asScored().score()));
  }

  private static RespValue position(GeoPoint point) {
    return RespValue.array(new RespValue.DoubleReply(point.longitude()),
        new RespValue.DoubleReply(point.latitude()));
  }

  private static RespValue distance(double length) {
    return RespValue
        .bulk(BigDecimal.valueOf((long) Math.rint(length * DISTANCE_SCALE), DISTANCE_DIGITS).toPlainString());
  }

  // ---- searches

  private RespValue search(GeoCommand.Search search) {
    var set = run.view(search.source(), ValueType.SORTED_SET);
    var found = set.exists() ? find(search, set) : List.<Found>of();
    double unitMeters = search.shape().unitMeters();
    return switch (search.output()) {
      case GeoCommand.Listed listed ->
        RespValue.array(found.stream().map(it -> reply(it, listed, unitMeters)).toList());
      case GeoCommand.Stored stored -> run.store(stored.destination(), ValueType.SORTED_SET, found.stream()
          .map(it -> stored.scoresAreDistances()
              ? new ScoredMember(it.member.member(), it.meters / unitMeters)
              : it.member)
          .map(KeyElement::scored).toList(), stored.event());
    };
  }

  private List<Found> find(GeoCommand.Search search, OpenCollection set) {
    var centre = switch (search.centre()) {
      case GeoCommand.AtPoint it -> it.point();
      case GeoCommand.AtMember it ->
        point(set, it.member()).orElseThrow(() -> new CommandError("ERR could not decode requested zset member"));
    };
    long enough = search.takesAny() ? search.count() : Long.MAX_VALUE;
    var found = new ArrayList<Found>();
    var area = new GeoArea(centre, search.shape());
    for (var cell : area.cells()) {
      var members = set.between(before(cell.from()), before(cell.to()), false, 0).iterator();
      while (found.size() < enough && members.hasNext()) {
        var element = members.next();
        var member = element.asScored();
        area.metersWithin(GeoPoint.ofScore(member.score())).ifPresent(meters -> {
          if (found.size() < search.count()) {
            run.counted(element);
          }
          found.add(new Found(member, meters));
        });
        if ((found.size() - SPARE) / 2 > search.count()) {
          keepFirst(found, search);
        }
      }
    }
    keepFirst(found, search);
    return found;
  }

  private static SortPosition before(long score) {
    return SortPosition.before(StoredScore.of((double) score));
  }

  private static void keepFirst(List<Found> found, GeoCommand.Search search) {
    if (search.order() != GeoCommand.Order.NONE) {
      var nearestFirst = Comparator.comparingDouble(Found::meters);
      found.sort(search.order() == GeoCommand.Order.NEAREST_FIRST ? nearestFirst : nearestFirst.reversed());
    }
    found.subList((int) Math.min(search.count(), found.size()), found.size()).clear();
  }

  private RespValue reply(Found found, GeoCommand.Listed listed, double unitMeters) {
    var parts = new ArrayList<>(List.of(RespValue.bulk(found.member.member())));
    if (listed.withDistance()) {
      parts.add(distance(found.meters / unitMeters));
    }
    if (listed.withScore()) {
      parts.add(RespValue.integer((long) found.member.score()));
    }
    if (listed.withPosition()) {
      parts.add(position(GeoPoint.ofScore(found.member.score())));
    }
    run.count(parts.size() - 1L, 0);
    return parts.size() == 1 ? parts.getFirst() : RespValue.array(parts);
  }
}
