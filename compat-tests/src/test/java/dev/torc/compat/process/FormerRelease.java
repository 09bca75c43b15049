package dev.torc.compat.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.environment.Requirement;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The program of an earlier commit. It is compiled from the history of this repository, and runs with the libraries of
 * this build. The classes stay in {@code target}, so that all tests together compile a commit once.
 */
public final class FormerRelease {
  public static final String FORMAT_1 = "ddc4c12cf41c836046a0b12fa8e6b294915f9628";
  public static final String FORMAT_2 = "10506eaa2b0ff7eab01fbd8b88dfc697487fd4b1";
  public static final String FORMAT_3 = "72395826c1004b9ca251518b6871b8b046ba9bd8";
  public static final String FORMAT_4 = "0cd710268b7464ed53ff38fe4538bef7549ba117";
  public static final String FORMAT_5 = "525c296b1b18bbcfcfc445bd0f55c4102ea4a439";
  public static final String FORMAT_6 = "6439104956a6c50761bdaa5595dc69048713e7f7";

  private static final List<String> MODULES = List.of("protocol", "script", "commands", "client", "cluster", "engine",
      "verticles", "cli");
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();
  /** The checkout may belong to another user. */
  private static final List<String> GIT = List.of("git", "-c", "safe.directory=*", "-C", HOME.toString());

  private final String classPath;
  private final String mainClass;

  private FormerRelease(String classPath, String mainClass) {
    this.classPath = classPath;
    this.mainClass = mainClass;
  }

  /** The lock of the file holds other processes off, and the monitor other threads. */
  public static synchronized FormerRelease of(String commit) {
    var directory = HOME.resolve("compat-tests/target/former-releases/" + commit);
    try (var lock = FileChannel.open(Files.createDirectories(directory).resolve("lock"), CREATE, WRITE)) {
      lock.lock();
      var done = directory.resolve("compiled");
      if (Files.notExists(done)) {
        unpack(commit, directory);
        compile(directory);
        Files.createFile(done);
      }
      var own = Stream.concat(Stream.of("classes"), MODULES.stream().map(module -> module + "/src/main/resources"));
      return new FormerRelease(path(Stream.concat(own.map(directory::resolve), libraries().stream()).toList()),
          hasCli(directory) ? "dev.torc.cli.Main" : "dev.torc.verticles.cli.Main");
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * The package for amd64 as the commit's own build makes it. It gets a low version, because this build may still have
   * the version of that release.
   */
  public static Path debianPackage(String commit) throws IOException {
    var directory = Files.createDirectories(HOME.resolve("compat-tests/target/former-packages/" + commit));
    var built = directory.resolve("torc.deb");
    if (Files.notExists(built)) {
      assumeCommit(commit);
      assertDone(git("archive", "--output=" + directory.resolve("source.tar"), commit));
      assertDone(Program.run(List.of("bash", "-eu", "-c", """
          cd "$0"
          tar -xf source.tar
          mvn -B -q -Psystem -Dquick -DskipTests -Dformatter.skip -Drevision=0.1.0 -pl deploy/packages -am package
          mv deploy/packages/target/torc_*_amd64.deb torc.deb
          """, directory.toString()), Map.of(), new byte[0], Packages.BUILD_LIMIT));
    }
    return built;
  }

  private static void assumeCommit(String commit) {
    Program.assumeInstalled("git", "git");
    Requirement.check(git("cat-file", "-e", commit + "^{commit}").exit() == 0,
        "no commit " + commit + " in this checkout; get the whole history (git fetch --unshallow)");
  }

  private static void unpack(String commit, Path directory) {
    assumeCommit(commit);
    var source = directory.resolve("source.tar");
    var words = new ArrayList<>(List.of("archive", "--output=" + source, commit));
    MODULES.stream().map(module -> module + "/src/main")
        .filter(sources -> git("cat-file", "-e", commit + ":" + sources).exit() == 0).forEach(words::add);
    assertDone(git(words.toArray(String[]::new)));
    assertDone(Program.run("tar", "-xf", source.toString(), "-C", directory.toString()));
  }

  /** From format 4 on, the client's API is a promise. So the program gets this build's client, as a library. */
  private static void compile(Path directory) throws IOException {
    boolean hasOwnClient = !hasCli(directory);
    var client = directory.resolve("client");
    var list = directory.resolve("files");
    try (var files = Files.walk(directory)) {
      Files.write(list, files.filter(file -> hasOwnClient || !file.startsWith(client)).map(Path::toString)
          .filter(file -> file.endsWith(".java")).toList());
    }
    assertDone(Program.run(java("javac"), "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-J-Xms512m", "-nowarn",
        "-proc:none",
        "-d", directory.resolve("classes").toString(), "-cp", path(libraries()), "@" + list));
  }

  private static boolean hasCli(Path directory) {
    return Files.exists(directory.resolve("cli"));
  }

  private static List<Path> libraries() throws IOException {
    try (var files = Files.walk(HOME.resolve("verticles/cli/target/lib"))) {
      return files.filter(file -> file.getFileName().toString().matches("(?!torc-(?!client-)).*\\.jar")).toList();
    }
  }

  private static String path(List<Path> files) {
    return files.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  private static String java(String program) {
    return Path.of(System.getProperty("java.home"), "bin", program).toString();
  }

  private static Program git(String... words) {
    return Program.run(Stream.concat(GIT.stream(), Stream.of(words)).toArray(String[]::new));
  }

  private static void assertDone(Program program) {
    assertThat(program.exit()).as(program.text()).isZero();
  }

  /** Starts the program in the foreground. Its output goes to a file, and the caller must end it. */
  public Process start(Path output, String... arguments) {
    return start(List.of(), output, arguments);
  }

  /** @param options further options of Java */
  public Process start(List<String> options, Path output, String... arguments) {
    return start(List.of(), options, output, arguments);
  }

  /** @param prefix the beginning of the command line */
  Process start(List<String> prefix, List<String> options, Path output, String... arguments) {
    var line = new ArrayList<>(prefix);
    line.addAll(List.of(java("java"), "@" + HOME.resolve("deploy/jvm.options"), "-XX:TieredStopAtLevel=1"));
    line.addAll(Stream.of(Torc.cores().split(" ")).filter(option -> !option.isEmpty()).toList());
    line.addAll(options);
    line.addAll(List.of("-cp", classPath, mainClass));
    line.addAll(List.of(arguments));
    try {
      return new ProcessBuilder(line).redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile())).start();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
