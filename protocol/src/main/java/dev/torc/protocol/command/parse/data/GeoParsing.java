package dev.torc.protocol.command.parse.data;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.collection.GeoPoint;
import dev.torc.protocol.collection.ScoreRule;
import dev.torc.protocol.collection.ScoredMember;
import dev.torc.protocol.collection.Scores;
import dev.torc.protocol.collection.ValueType;
import dev.torc.protocol.command.Command;
import dev.torc.protocol.command.GeoCommand;
import dev.torc.protocol.command.SortedSetCommand;
import dev.torc.protocol.command.error.Errors;
import dev.torc.protocol.command.parse.Parsing;
import dev.torc.protocol.command.parse.RefusedException;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.resp.RespValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The GEO commands. */
public final class GeoParsing {
  private GeoParsing() {}

  public static Command add(List<Bytes> words) {
    boolean onlyNew = false;
    boolean onlyExisting = false;
    boolean countsChanges = false;
    int at = 2;
    for (; at < words.size() && Stream.of("NX", "XX", "CH").anyMatch(words.get(at)::isWord); at++) {
      onlyNew |= words.get(at).isWord("NX");
      onlyExisting |= words.get(at).isWord("XX");
      countsChanges |= words.get(at).isWord("CH");
    }
    Words.refuseIf(at == words.size() || (words.size() - at) % 3 != 0 || onlyNew && onlyExisting, Errors.SYNTAX);
    var members = new ArrayList<ScoredMember>();
    for (; at < words.size(); at += 3) {
      members.add(new ScoredMember(words.get(at + 2), (double) point(words, at).score()));
    }
    return new SortedSetCommand.Add(words.get(1), members, new ScoreRule(onlyNew, onlyExisting, false, false),
        countsChanges);
  }

  public static Command distance(List<Bytes> words) {
    Words.refuseIf(words.size() > 5, Errors.SYNTAX);
    return new GeoCommand.Distance(words.get(1), words.get(2), words.get(3),
        words.size() == 5 ? unitMeters(words.get(4)) : 1);
  }

  /** GEORADIUS and GEORADIUS_RO. */
  public static Parsing radius(boolean mayStore) {
    return words -> Words.forType(words, ValueType.SORTED_SET,
        () -> new SearchOptions(words, mayStore).around(new GeoCommand.AtPoint(point(words, 2)), 4));
  }

  /** GEORADIUSBYMEMBER and GEORADIUSBYMEMBER_RO. */
  public static Parsing radiusByMember(boolean mayStore) {
    return words -> Words.forType(words, ValueType.SORTED_SET,
        () -> new SearchOptions(words, mayStore).around(new GeoCommand.AtMember(words.get(2)), 3));
  }

  /** GEOSEARCH and GEOSEARCHSTORE. */
  public static Parsing search(boolean stores) {
    return words -> Words.forType(stores ? words.subList(1, words.size()) : words, ValueType.SORTED_SET,
        () -> new SearchOptions(words, stores).search());
  }

  private static GeoPoint point(List<Bytes> words, int at) {
    var point = new GeoPoint(number(words.get(at), Errors.NOT_A_FLOAT), number(words.get(at + 1), Errors.NOT_A_FLOAT));
    if (!point.isOnMap()) {
      throw new RefusedException(
          "ERR invalid longitude,latitude pair " + text(point.longitude()) + "," + text(point.latitude()));
    }
    return point;
  }

  /** As C's {@code %f}. */
  private static String text(double degrees) {
    return Double.isInfinite(degrees)
        ? new RespValue.DoubleReply(degrees).text()
        : new BigDecimal(degrees).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
  }

  private static double number(Bytes word, String error) {
    return Scores.parse(word).orElseThrow(() -> new RefusedException(error));
  }

  private static double unitMeters(Bytes word) {
    return switch (Words.lower(word)) {
      case "m" -> 1;
      case "km" -> 1_000;
      case "ft" -> 0.3048;
      case "mi" -> 1_609.34;
      default -> throw new RefusedException("ERR unsupported unit provided. please use M, KM, FT, MI");
    };
  }

  private static GeoCommand.Shape circle(List<Bytes> words, int at) {
    double radius = number(words.get(at), "ERR need numeric radius");
    Words.refuseIf(radius < 0, "ERR radius cannot be negative");
    return new GeoCommand.Shape(true, radius, radius, unitMeters(words.get(at + 1)));
  }

  private static GeoCommand.Shape box(List<Bytes> words, int at) {
    double width = number(words.get(at), "ERR need numeric width");
    double height = number(words.get(at + 1), "ERR need numeric height");
    Words.refuseIf(width < 0 || height < 0, "ERR height or width cannot be negative");
    return new GeoCommand.Shape(false, width / 2, height / 2, unitMeters(words.get(at + 2)));
  }

  /** Collects the options of a search. An option may be repeated, and the last one applies. */
  private static final class SearchOptions {
    private final List<Bytes> words;
    private final boolean mayStore;
    /** Each of these three is null until it is named. */
    private GeoCommand.Centre centre;
    private GeoCommand.Shape shape;
    private Bytes destination;
    private GeoCommand.Order order = GeoCommand.Order.NONE;
    private long count;
    private boolean takesAny;
    private boolean withDistance;
    private boolean withScore;
    private boolean withPosition;
    private boolean storesDistances;

    private SearchOptions(List<Bytes> words, boolean mayStore) {
      this.words = words;
      this.mayStore = mayStore;
    }

    private Command around(GeoCommand.Centre named, int radiusAt) {
      centre = named;
      shape = circle(words, radiusAt);
      int at = radiusAt + 2;
      while (at < words.size()) {
        if (mayStore && (has(at, "STORE", 1) || has(at, "STOREDIST", 1))) {
          storesDistances = has(at, "STOREDIST", 1);
          destination = words.get(at + 1);
          at += 2;
        } else {
          at += readShared(at);
        }
      }
      return command(words.get(1), "STORE option in GEORADIUS", "georadiusstore");
    }

    private Command search() {
      destination = mayStore ? words.get(1) : null;
      int at = mayStore ? 3 : 2;
      while (at < words.size()) {
        at += readOfSearch(at);
      }
      return command(words.get(mayStore ? 2 : 1), "GEOSEARCHSTORE", "geosearchstore");
    }

    private boolean has(int at, String option, int arguments) {
      return at + arguments < words.size() && words.get(at).isWord(option);
    }

    /** Returns the number of words of the option. */
    private int readOfSearch(int at) {
      if (has(at, "FROMMEMBER", 1) && !(centre instanceof GeoCommand.AtPoint)) {
        centre = new GeoCommand.AtMember(words.get(at + 1));
        return 2;
      } else if (has(at, "FROMLONLAT", 2) && !(centre instanceof GeoCommand.AtMember)) {
        centre = new GeoCommand.AtPoint(point(words, at + 1));
        return 3;
      } else if (has(at, "BYRADIUS", 2) && (shape == null || shape.isCircle())) {
        shape = circle(words, at + 1);
        return 3;
      } else if (has(at, "BYBOX", 3) && (shape == null || !shape.isCircle())) {
        shape = box(words, at + 1);
        return 4;
      } else if (mayStore && has(at, "STOREDIST", 0)) {
        storesDistances = true;
        return 1;
      }
      return readShared(at);
    }

    private int readShared(int at) {
      if (has(at, "COUNT", 1)) {
        count = Words.integer(words.get(at + 1));
        Words.refuseIf(count < 1, "ERR COUNT must be > 0");
        return 2;
      }
      switch (Words.lower(words.get(at))) {
        case "withdist" -> withDistance = true;
        case "withhash" -> withScore = true;
        case "withcoord" -> withPosition = true;
        case "any" -> takesAny = true;
        case "asc" -> order = GeoCommand.Order.NEAREST_FIRST;
        case "desc" -> order = GeoCommand.Order.FARTHEST_FIRST;
        default -> throw Words.syntax();
      }
      return 1;
    }

    /** @param storing what an error calls the form that stores */
    private Command command(Bytes source, String storing, String event) {
      Words.refuseIf(destination != null && (withDistance || withScore || withPosition),
          "ERR " + storing + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
      Words.refuseIf(centre == null,
          "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + words.getFirst());
      Words.refuseIf(shape == null, "ERR exactly one of BYRADIUS and BYBOX can be specified for " + words.getFirst());
      Words.refuseIf(takesAny && count == 0, "ERR the ANY argument requires COUNT argument");
      boolean takesNearest = count > 0 && !takesAny && order == GeoCommand.Order.NONE;
      return new GeoCommand.Search(source, centre, shape, takesNearest ? GeoCommand.Order.NEAREST_FIRST : order,
          count == 0 ? Long.MAX_VALUE : count, takesAny, destination == null
              ? new GeoCommand.Listed(withDistance, withScore, withPosition)
              : new GeoCommand.Stored(destination, storesDistances, event));
    }
  }
}
