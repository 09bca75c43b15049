package dev.torc.protocol.command.table;

import dev.torc.protocol.command.GeoCommand;
import dev.torc.protocol.command.parse.Words;
import dev.torc.protocol.command.parse.data.GeoParsing;
import dev.torc.protocol.command.spec.CommandGroup;
import dev.torc.protocol.command.spec.CommandSpec;
import dev.torc.protocol.command.spec.KeyRange;
import java.util.List;

/** The table's group {@code geo}. */
final class GeoSpecs {
  private static final String UNIT = " <M | KM | FT | MI>";
  private static final String POINT = "longitude=double latitude=double";
  private static final String WITH = " [WITHCOORD] [WITHDIST] [WITHHASH]";
  private static final String CHOICE = " [ASC | DESC] [COUNT count [ANY]]";
  private static final String RADIUS = " radius=double" + UNIT + WITH + CHOICE;
  private static final String STORE = " [STORE key | STOREDIST key]";

  private static final String AREA = " <FROMMEMBER member | FROMLONLAT " + POINT + "> <BYRADIUS radius=double" + UNIT
      + " | BYBOX width=double height=double" + UNIT + ">" + CHOICE;
  private static final String EACH = "O(1) for each member.";
  private static final String CELLS = "O(N) where N is the number of members in the cells that cover the area.";

  private GeoSpecs() {}

  static List<CommandSpec> rows() {
    var group = new CommandGroup("geo");
    members(group);
    searches(group);
    return group.rows();
  }

  private static void members(CommandGroup group) {
    group.row("GEOADD key [NX | XX] [CH] " + POINT + " member [" + POINT + " member ...]", -5,
        "write merges:without_condition denyoom key:RW+update", KeyRange.ONE, "3.2.0", EACH,
        "Adds members with their positions to a sorted set. Creates the key if it doesn't exist.", GeoParsing::add);
    group.row("GEOPOS key [member [member ...]]", -2, "readonly merges", KeyRange.ONE, "3.2.0", EACH,
        "Returns the longitude and latitude of members.",
        words -> new GeoCommand.Positions(words.get(1), Words.from(words, 2)));
    group.row("GEOHASH key [member [member ...]]", -2, "readonly merges", KeyRange.ONE, "3.2.0", EACH,
        "Returns the geohashes of members.", words -> new GeoCommand.Geohashes(words.get(1), Words.from(words, 2)));
    group.row("GEODIST key member1 member2 [M | KM | FT | MI]", -4, "readonly merges", KeyRange.ONE, "3.2.0", "O(1)",
        "Returns the distance between two members.", GeoParsing::distance);
  }

  private static void searches(CommandGroup group) {
    group.row("GEOSEARCH key" + AREA + WITH, -7, "readonly merges", KeyRange.ONE, "6.2.0", CELLS,
        "Returns the members in a circle or a box.", GeoParsing.search(false));
    group.row("GEOSEARCHSTORE destination source" + AREA + " [STOREDIST]", -8,
        "write merges denyoom key:OW+update key:RO+access", KeyRange.TWO, "6.2.0", CELLS,
        "Stores the members in a circle or a box.", GeoParsing.search(true));
    group.row("GEORADIUS key " + POINT + RADIUS + STORE, -6, storing(6), KeyRange.ONE, "3.2.0", CELLS,
        "Returns or stores the members around a position.", GeoParsing.radius(true));
    group.row("GEORADIUS_RO key " + POINT + RADIUS, -6, "readonly merges", KeyRange.ONE, "3.2.10", CELLS,
        "Returns the members around a position.", GeoParsing.radius(false));
    group.row("GEORADIUSBYMEMBER key member" + RADIUS + STORE, -5, storing(5), KeyRange.ONE, "3.2.0", CELLS,
        "Returns or stores the members around a member.", GeoParsing.radiusByMember(true));
    group.row("GEORADIUSBYMEMBER_RO key member" + RADIUS, -5, "readonly merges", KeyRange.ONE, "3.2.10", CELLS,
        "Returns the members around a member.", GeoParsing.radiusByMember(false));
  }

  /** @param from the position of the first option */
  private static String storing(int from) {
    return "write merges denyoom movablekeys key:RO+access key:?STORE:" + from + ":OW+update key:?STOREDIST:" + from
        + ":OW+update";
  }
}
