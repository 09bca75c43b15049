package dev.torc.cli;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.conditions.ArchConditions.callMethod;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** The rules of the architecture for the code below {@code root}: Torc's own code, or the code that breaks them. */
record Architecture(String root) {
  /** The groups of {@code cluster}, the lowest first. A group imports only from lines above its own. */
  private static final List<List<String>> GROUPS = List.of(List.of("data"), List.of("network"), List.of("runtime"),
      List.of("quorum", "membership", "repair", "pubsub"), List.of("commit", "restore"), List.of("node", "path"));
  private static final List<String> FEATURES = List.of("membership.gossip", "membership.detection", "membership.start",
      "membership.topology", "membership.fitness", "membership.sentinel", "quorum.operation", "quorum.read",
      "quorum.write", "quorum.repair", "quorum.keyspace", "quorum.element", "quorum.session", "repair.hint",
      "repair.antientropy", "repair.recovery", "repair.reaping", "restore", "pubsub.notification", "commit.ledger",
      "commit.decision", "commit.level", "commit.route", "commit.executor", "commit.ordered", "node.coordinator");
  /** These packages consist of coordinations or run them, and so are one feature. */
  private static final List<String> COORDINATIONS = List.of("quorum.operation", "quorum.read", "quorum.write",
      "quorum.repair", "quorum.keyspace", "quorum.element", "commit.level", "commit.route", "commit.executor",
      "commit.ordered", "node.coordinator");
  /** These packages are one feature, too. */
  private static final List<String> GOSSIP = List.of("membership.gossip", "membership.detection", "membership.start");
  private static final List<String> GROUND = List.of("data", "network", "runtime", "commit.execution",
      "repair.migration", "membership.copies", "pubsub.broadcast", "quorum.requirement");

  /**
   * The packages of each module in their order, the lowest first. A package imports only from lines above its own, and
   * packages on one line do not import each other. The empty name is the package itself, without the packages below it.
   */
  private static final Map<String, List<List<String>>> ORDER = Map.ofEntries(
      Map.entry("protocol",
          List.of(List.of(""), List.of("resp", "binary", "json"), List.of("rdb"), List.of("command.error"),
              List.of("command.option"), List.of("command"), List.of("command.parse"), List.of("command.parse.data"),
              List.of("command.parse.server"), List.of("command.spec"), List.of("command.table"), List.of("acl"))),
      Map.entry("commands",
          List.of(List.of("keyspace", "algorithm"), List.of("run"), List.of("stream", "json"), List.of("type"),
              List.of(""),
              List.of("program"))),
      Map.entry("script",
          List.of(List.of("host"), List.of("value"), List.of("code"), List.of("machine"), List.of("library"),
              List.of(""))),
      Map.entry("engine",
          List.of(List.of("config"), List.of("files"), List.of("table"), List.of("slot"), List.of("migration"),
              List.of("database"), List.of("scan"), List.of("store"), List.of(""))),
      Map.entry("cluster.data.storage", List.of(List.of("element", "slot"), List.of(""))),
      Map.entry("cluster.path", List.of(List.of("port"), List.of("request"), List.of("order"), List.of(""))),
      Map.entry("cluster.network.wire", List.of(List.of("bytes"), List.of("record", "gossip"), List.of(""))),
      Map.entry("cluster.membership", List.of(List.of("detection"), List.of("gossip"), List.of("start"))),
      Map.entry("cluster",
          List.of(List.of("data.batch"), List.of("data.storage"), List.of("network.message"), List.of("network.wire"),
              List.of("commit.execution"), List.of("quorum.operation"), List.of("quorum.repair"),
              List.of("commit.level", "commit.route"), List.of("commit.executor"),
              List.of("quorum.read", "quorum.write", "quorum.keyspace", "quorum.element", "commit.ordered"),
              List.of("node.coordinator"), List.of("node.tasks"))),
      Map.entry("verticles",
          List.of(List.of("time"), List.of("transfer"), List.of("config.file"), List.of("config.memory"),
              List.of("security"), List.of("config"),
              List.of("admission"), List.of("gossip"),
              List.of("loop"),
              List.of("backup.archive"), List.of("backup.changes"), List.of("peer", "backup"),
              List.of("client.reply"), List.of("client.memory"),
              List.of("client.socket", "client.meter"), List.of("client.connection"),
              List.of("client.command"), List.of("client.server"), List.of("client.script"), List.of("client"),
              List.of("console"), List.of("http"), List.of("start", "metrics"),
              List.of(""))),
      Map.entry("cli",
          List.of(List.of("ring"), List.of("local"), List.of("remote"), List.of("node"), List.of("transfer.context"),
              List.of("transfer.source"), List.of("transfer.export"), List.of("transfer.load"),
              List.of("transfer.replay"), List.of("transfer"), List.of(""))));

  /** A growing array of bytes, the byte orders, a checksum and a hash. They are allowed, whatever their packages. */
  private static final List<String> PURE_CLASSES = List.of("java.io.ByteArrayOutputStream", "java.nio.ByteOrder",
      "java.util.zip.CRC32C", "java.security.MessageDigest", "java.security.NoSuchAlgorithmException",
      "com.dynatrace.hash4j.hashing.Hashing", "com.dynatrace.hash4j.hashing.Hasher64");
  private static final List<String> PURE_PACKAGES = List.of("java.lang", "java.lang.annotation", "java.lang.invoke",
      "java.lang.runtime", "java.math", "java.nio.charset", "java.util", "java.util.function", "java.util.random",
      "java.util.stream");
  /** JSON's parser and printer, and regular expressions. They only compute. */
  private static final List<String> PURE_LIBRARIES = List.of("tools.jackson.core", "com.google.re2j");

  /** Threads, processes, ambient time and randomness, and collections in the order of hashes. */
  private static final List<String> IMPURE_CLASSES = List.of("java.lang.Thread", "java.lang.ThreadGroup",
      "java.lang.ThreadLocal", "java.lang.InheritableThreadLocal", "java.lang.Runnable", "java.lang.Process",
      "java.lang.ProcessBuilder", "java.lang.Runtime", "java.lang.ClassLoader", "java.util.Calendar", "java.util.Date",
      "java.util.GregorianCalendar", "java.util.HashMap", "java.util.HashSet", "java.util.Hashtable",
      "java.util.IdentityHashMap", "java.util.Properties", "java.util.Random", "java.util.Scanner",
      "java.util.ServiceLoader", "java.util.SplittableRandom", "java.util.Timer", "java.util.TimerTask",
      "java.util.TimeZone", "java.util.UUID", "java.util.WeakHashMap", "java.util.random.RandomGeneratorFactory");

  ArchRule importsRunDownwardsOnly() {
    return layeredArchitecture().consideringOnlyDependenciesInLayers().layer("protocol").definedBy(below("protocol"))
        .layer("script").definedBy(below("script")).layer("commands").definedBy(below("commands"))
        .layer("cluster").definedBy(below("cluster")).layer("engine").definedBy(below("engine")).layer("verticles")
        .definedBy(below("verticles")).optionalLayer("cli").definedBy(below("cli"))
        .whereLayer("protocol").mayNotAccessAnyLayer().whereLayer("script")
        .mayOnlyAccessLayers("protocol").whereLayer("cluster")
        .mayOnlyAccessLayers("protocol", "commands").whereLayer("engine").mayOnlyAccessLayers("protocol", "cluster")
        .whereLayer("commands").mayOnlyAccessLayers("protocol", "script").whereLayer("verticles")
        .mayOnlyBeAccessedByLayers("cli").whereLayer("cli").mayNotBeAccessedByAnyLayer();
  }

  ArchRule packagesKeepTheirOrder() {
    var allowed = new HashMap<List<String>, Boolean>();
    return classes().should(new ArchCondition<>("import only from packages below their own") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        for (var dependency : type.getDirectDependenciesFromSelf()) {
          var target = dependency.getTargetClass().getBaseComponentType();
          if (!allowed.computeIfAbsent(List.of(type.getPackageName(), target.getPackageName()),
              pair -> isDownwards(type, target))) {
            events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
          }
        }
      }
    });
  }

  private boolean isDownwards(JavaClass from, JavaClass to) {
    return ORDER.entrySet().stream().allMatch(place -> {
      int above = line(place.getKey(), place.getValue(), from);
      int below = line(place.getKey(), place.getValue(), to);
      return above < 0 || below < 0 || below < above || from.getPackageName().equals(to.getPackageName());
    });
  }

  /** The line of the type's package; -1 if the package is not in the list. */
  private int line(String place, List<List<String>> lines, JavaClass type) {
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).stream().anyMatch(name -> type.getPackageName()
          .equals(root + "." + place + (name.isEmpty() ? "" : "." + name)))) {
        return i;
      }
    }
    return -1;
  }

  ArchRule theCoreKnowsThePureJdkOnly() {
    return classes().that().resideInAnyPackage(core()).should().onlyDependOnClassesThat(describe(
        "belong to the core or to the pure part of the JDK", this::isPureOrOfTheCore));
  }

  ArchRule theCoreReadsNoClockNorAmbientRandomness() {
    return noClasses().that().resideInAnyPackage(core())
        .should()
        .accessTargetWhere(target("time or randomness that was not handed in", (owner, name) -> switch (owner) {
          case "java.lang.System" -> !name.equals("arraycopy");
          case "java.lang.Math", "java.lang.StrictMath" -> name.equals("random");
          case "java.util.random.RandomGenerator" -> List.of("getDefault", "of").contains(name);
          default -> false;
        })).orShould(callMethod(Collections.class, "shuffle", List.class));
  }

  ArchRule theCoreKeepsNoUnorderedCollections() {
    return noClasses().that().resideInAnyPackage(core())
        .should().accessTargetWhere(target("an order that differs from run to run", (owner, name) -> switch (owner) {
          case "java.util.Set", "java.util.Map" -> List.of("of", "copyOf", "ofEntries").contains(name);
          case "java.util.stream.Collectors" -> List.of("toSet", "toMap", "groupingBy", "partitioningBy",
              "toUnmodifiableSet", "toUnmodifiableMap", "groupingByConcurrent", "toConcurrentMap").contains(name);
          case "java.util.stream.Stream", "java.util.stream.IntStream", "java.util.stream.LongStream" ->
            name.equals("parallel");
          default -> name.equals("parallelStream");
        }));
  }

  ArchRule theCoreTakesNoLocks() {
    return CompositeArchRule
        .of(noMethods().that().areDeclaredInClassesThat().resideInAnyPackage(core()).should()
            .haveModifier(JavaModifier.SYNCHRONIZED))
        .and(noFields().that().areDeclaredInClassesThat().resideInAnyPackage(core()).should()
            .haveModifier(JavaModifier.VOLATILE));
  }

  ArchRule theClusterHasKnownPackages() {
    return classes().that().resideInAPackage(below("cluster")).and().doNotHaveSimpleName("package-info")
        .and().resideOutsideOfPackages(below("cluster.path"), below("cluster.node.tasks"))
        .should().resideInAnyPackage(rooms(Stream.concat(FEATURES.stream(), GROUND.stream()).toList()));
  }

  ArchRule thePathOfCommandsLiesAboveTheCluster() {
    return noClasses().that().resideInAnyPackage(below("cluster"), below("engine")).and()
        .resideOutsideOfPackage(below("cluster.path")).should().dependOnClassesThat()
        .resideInAPackage(below("cluster.path"));
  }

  /** Only a start and a restore know the migration. Its steps pass through the classes that carry every step. */
  ArchRule noRequestKnowsTheMigration() {
    var migration = new String[] {below("cluster.repair.migration"), below("engine.migration")};
    var opening = "Database|NodeTasks|Restore|BackupReader|KeyCopies|RestoredRecords";
    var carrying = "StepCodec|MigrationCodec|StoreLinks|StepBatch|RocksReplicaStore|UnsettledKeys";
    return CompositeArchRule
        .of(noClasses().that().resideOutsideOfPackages(migration).and().haveNameNotMatching(named(opening)).should()
            .dependOnClassesThat().resideInAnyPackage(migration))
        .and(noClasses().that().resideOutsideOfPackages(migration).and()
            .haveNameNotMatching(named(carrying + "|AnswerSizes|MigrationStep|MigrationAnswer")).should()
            .dependOnClassesThat().haveNameMatching(named("MigrationStep|MigrationAnswer")));
  }

  ArchRule theGroupsOfTheClusterKeepTheirOrder() {
    var rules = new ArrayList<ArchRule>();
    for (int line = 0; line < GROUPS.size(); line++) {
      for (var group : GROUPS.get(line)) {
        var above = GROUPS.stream().skip(line).flatMap(List::stream).filter(other -> !other.equals(group)).toList();
        rules.add(noClasses().that().resideInAPackage(below("cluster." + group)).should().dependOnClassesThat()
            .resideInAnyPackage(rooms(above)).allowEmptyShould(true));
      }
    }
    return CompositeArchRule.of(rules);
  }

  ArchRule featuresDoNotImportEachOther() {
    return slices().assignedFrom(features()).should().notDependOnEachOther();
  }

  ArchRule theGroundDoesNotImportFeatures() {
    return noClasses().that().resideInAnyPackage(rooms(GROUND)).should().dependOnClassesThat()
        .resideInAnyPackage(rooms(FEATURES));
  }

  ArchRule onlyTheVerticlesKnowVertx() {
    return noClasses().that().resideOutsideOfPackages(below("verticles"), below("cli"))
        .should().dependOnClassesThat().resideInAnyPackage("io.vertx..", "io.netty..", "io.micrometer..");
  }

  ArchRule onlyTheEngineKnowsRocks() {
    return noClasses().that().resideOutsideOfPackage(below("engine")).should().dependOnClassesThat()
        .resideInAPackage("org.rocksdb..");
  }

  /** RocksDB's iterators and its reads of several keys return an error as an end or as an absent value. */
  ArchRule noReadTakesAnErrorForAbsence() {
    return noClasses().that().doNotHaveFullyQualifiedName(root + ".engine.table.TableCursor")
        .should()
        .accessTargetWhere(target("a read that hides its error", (owner, name) -> owner.startsWith("org.rocksdb.")
            && (owner.contains("Iterator") || name.matches("newIterators?|getIterator|multiGet.*|key(May)?Exists?"))));
  }

  /** The actors are read once, when the database is opened. */
  ArchRule aShardBoundsEachPass() {
    return noClasses().that().resideInAnyPackage(root + ".engine.scan", root + ".engine.store").and()
        .doNotHaveSimpleName("Actors").should()
        .callMethod("dev.torc.engine.table.Tables", "iterate", "dev.torc.engine.table.Table");
  }

  ArchRule onlyTheSystemClockReadsTime() {
    return noClasses().that().doNotHaveFullyQualifiedName(root + ".verticles.time.SystemClock")
        .should().accessTargetWhere(target("a clock", (owner, name) -> switch (owner) {
          case "java.lang.System" -> List.of("currentTimeMillis", "nanoTime").contains(name);
          case "java.time.Clock" -> name.startsWith("system");
          case "java.util.Date" -> name.equals("<init>");
          default -> owner.startsWith("java.time.") && name.equals("now");
        }));
  }

  /**
   * One machine's time of day may jump. So a node takes the confirmed time for data and dates, and a steady clock for
   * timeouts. The exceptions show the machine's time, need it before a time is confirmed, or run in the command line.
   */
  ArchRule aNodeDecidesNothingByItsOwnTimeOfDay() {
    var showing = "NodeState|InfoReport|ClusterReplies|Monitors|FileTime|Warnings";
    var early = "NodeClock|SystemClock|NodeLife|StartFiles|Restore|OwnRestore|BackupArchive|Datagrams|Certificates";
    return noClasses().that().resideInAPackage(root + ".verticles..").and()
        .resideOutsideOfPackage(root + ".verticles.transfer..").and()
        .haveNameNotMatching(named(showing + "|" + early)).should()
        .accessTargetWhere(target("the time of day of this machine",
            (owner, name) -> owner.endsWith(".SystemClock") && name.startsWith("wall")));
  }

  /** Vert.x looks up a host name only once, or keeps it for as long as the name server allows. */
  ArchRule onlyHostNamesGivesNamesToSockets() {
    return noClasses().that().doNotHaveFullyQualifiedName(root + ".verticles.gossip.HostNames")
        .should().accessTargetWhere(target("a socket that looks names up itself", (owner, name) -> switch (owner) {
          case "io.vertx.core.net.NetClient" -> name.equals("connect");
          case "io.vertx.core.datagram.DatagramSocket" -> name.equals("send");
          default -> false;
        }));
  }

  /** The terms and the bound of a request follow from its key's requirement. The probe's keys stand for the ring. */
  ArchRule noPathMakesItsOwnTerms() {
    return noClasses().that().resideInAnyPackage(below("verticles"), below("cluster.path"))
        .and().doNotHaveFullyQualifiedName(root + ".cluster.path.request.KeyRequests")
        .and().doNotHaveFullyQualifiedName(root + ".verticles.http.ReadProbe")
        .should().accessTargetWhere(target("terms or a bound without a requirement",
            (owner, name) -> owner.matches(".*\\.message\\.(Terms|ReadBound)") && name.matches("<init>|of")));
  }

  ArchRule namesSayWhatThingsAre() {
    return noClasses().should().haveNameMatching(".*(Manager|Helper|Helpers|Util|Utils|Impl|Processor|Leader|Master)");
  }

  ArchRule accessorsHaveNoPrefix() {
    return methods().that().arePublic().and(describe("are our own", this::isOurOwn)).should()
        .haveNameNotMatching("get[A-Z].*");
  }

  ArchRule publicFieldsAreImmutable() {
    return fields().that().arePublic().should().beFinal().andShould().notHaveRawType(
        describe("an array", JavaClass::isArray));
  }

  ArchRule theOnlyMainIsTheCommandLine() {
    return noMethods().that().areStatic().and().areDeclaredInClassesThat()
        .doNotHaveFullyQualifiedName(root + ".cli.Main")
        .should().haveName("main");
  }

  /** Matches the classes with these simple names, and the classes inside them. */
  private static String named(String alternatives) {
    return ".*\\.(" + alternatives + ")(\\$.*)?";
  }

  private String below(String place) {
    return root + "." + place + "..";
  }

  private String[] core() {
    return new String[] {below("protocol"), below("commands"), below("script"), below("cluster")};
  }

  private String[] rooms(List<String> names) {
    return names.stream().map(name -> below("cluster." + name)).toArray(String[]::new);
  }

  private SliceAssignment features() {
    return new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass type) {
        return FEATURES.stream().filter(feature -> isBelow(type, "cluster." + feature)).findFirst()
            .map(feature -> COORDINATIONS.contains(feature) ? "coordination" : feature)
            .map(feature -> GOSSIP.contains(feature) ? "gossip" : feature)
            .map(SliceIdentifier::of).orElseGet(SliceIdentifier::ignore);
      }

      @Override
      public String getDescription() { return "the features of the cluster"; }
    };
  }

  private boolean isBelow(JavaClass type, String place) {
    return (type.getPackageName() + ".").startsWith(root + "." + place + ".");
  }

  private boolean isPureOrOfTheCore(JavaClass type) {
    var plain = type.getBaseComponentType();
    return isBelow(plain, "protocol") || isBelow(plain, "commands") || isBelow(plain, "script")
        || isBelow(plain, "cluster") || plain.isPrimitive()
        || PURE_CLASSES.contains(plain.getName()) || PURE_LIBRARIES.stream().anyMatch(plain.getName()::startsWith)
        || PURE_PACKAGES.contains(plain.getPackageName()) && !IMPURE_CLASSES.contains(plain.getName());
  }

  /** Neither a component of a record nor a method that a supertype from outside requires. */
  private boolean isOurOwn(JavaMethod method) {
    return Stream
        .concat(method.getOwner().getAllRawSuperclasses().stream(), method.getOwner().getAllRawInterfaces().stream())
        .filter(above -> !above.getName().startsWith(root + "."))
        .noneMatch(above -> above.getMethods().stream().anyMatch(asked -> asked.getName().equals(method.getName())));
  }

  /** An access, or a method reference, whose target {@code matches} by the names of its class and member. */
  private static DescribedPredicate<JavaAccess<?>> target(String what, BiPredicate<String, String> matches) {
    return describe(what, access -> matches.test(access.getTargetOwner().getName(), access.getTarget().getName()));
  }
}
