package dev.torc.verticles;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files, headings and classes that pages of the repository refer to exist. */
class DocumentationLinksTest {
  private static final Path HOME = Path.of("").toAbsolutePath().getParent();
  private static final Set<String> NOT_OURS = Set.of("target", "node_modules");
  private static final Set<String> UNTRACKED = Set.of("data", "compat-tests/servers",
      "compat-tests/redis-suite/source");
  private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)|<img src=\"([^\"]+)\"");
  private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\"></a>");
  private static final Pattern PAGE_OF_THE_MANUAL = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");
  private static final String OF_A_FORMER_RELEASE = "kubernetes-at-72395826.yaml";
  private static final Pattern COPIED = Pattern.compile("<fileset dir=\"\\.\\./\\.\\.\" includes=\"(README[^\"]+)\"");
  private static final Pattern UNLINKED = Pattern.compile("in the source\\)\"\\s+match=\"([^\"]+)\"");

  private static final Pattern CLASS = Pattern.compile("`(?:[^` ]*/)?([A-Z][a-z]+(?:[A-Z][a-z]*)+)`");
  private static final Pattern TESTS = Pattern.compile("-Dtest=([\\w,]+)");
  private static final Pattern QUALIFIED_CLASS = Pattern.compile("dev\\.torc\\.[a-z.]+\\.[A-Z]\\w+");

  @Test
  void everyRelativeLinkLeadsSomewhere() throws IOException {
    var broken = new ArrayList<String>();
    var pages = files(".md");
    for (var page : pages) {
      relativeLinks(prose(page).stream()).filter(target -> !leadsSomewhere(page, target))
          .forEach(target -> broken.add(HOME.relativize(page) + ": " + target));
    }
    assertThat(pages).hasSizeGreaterThan(10);
    assertThat(broken).isEmpty();
  }

  @Test
  void everyPageOfTheManualIsAtMostTwoLinksFromTheReadme() throws IOException {
    var first = linkedPages(HOME.resolve("README.md")).toList();
    var reached = Stream.concat(first.stream(), first.stream().flatMap(DocumentationLinksTest::linkedPages)).toList();
    assertThat(manual()).hasSizeGreaterThan(10).isSubsetOf(reached);
  }

  /** These are messages, alerts, the chart, the files of the packages, comments, and the tests that read pages. */
  @Test
  void everyPageThatAnotherFileNamesExists() throws IOException {
    var named = new ArrayList<String>();
    var broken = new ArrayList<String>();
    for (var file : files("")) {
      if (Files.isRegularFile(file) && !file.endsWith(OF_A_FORMER_RELEASE)) {
        var text = Files.readString(file, StandardCharsets.ISO_8859_1);
        var targets = PAGE_OF_THE_MANUAL.matcher(text).results().map(MatchResult::group).toList();
        named.addAll(targets);
        targets.stream().filter(target -> !leadsSomewhere(HOME.resolve("README.md"), target))
            .forEach(target -> broken.add(HOME.relativize(file) + ": " + target));
      }
    }
    assertThat(named).hasSizeGreaterThan(50);
    assertThat(broken).isEmpty();
  }

  @Test
  void everyAlertNamesItsSectionOfTheManual() throws IOException {
    var alerts = Stream.of(Files.readString(HOME.resolve("deploy/alerts.yml")).split("- alert: ")).skip(1);
    assertThat(alerts).isNotEmpty().allSatisfy(alert -> assertThat(alert).containsPattern("runbook: \"docs/.*#"));
  }

  /** The build of the packages copies some files, and turns the links to all others into text. */
  @Test
  void noLinkOfThePackagedManualLeavesThePackage() throws IOException {
    var build = Files.readString(HOME.resolve("deploy/packages/pom.xml"));
    var packaged = FileSystems.getDefault().getPathMatcher("glob:{LICENSE," + attribute(build, COPIED) + "}");
    var unlinked = Pattern.compile(attribute(build, UNLINKED));
    var broken = new ArrayList<String>();
    for (var page : files(".md").stream().filter(page -> packaged.matches(HOME.relativize(page))).toList()) {
      relativeLinks(prose(page).stream().map(line -> unlinked.matcher(line).replaceAll("")))
          .filter(target -> !packaged.matches(HOME.relativize(file(page, target))))
          .forEach(target -> broken.add(HOME.relativize(page) + ": " + target));
    }
    assertThat(manual()).allMatch(page -> packaged.matches(HOME.relativize(page)));
    assertThat(broken).isEmpty();
  }

  @Test
  void headingsBecomeAnchorsAsGitHubMakesThem() {
    assertThat(
        anchors(List.of("## What do I do after `-UNCERTAIN`?", "### A *file*, [damaged](x.md)", "# One", "# One")))
        .containsExactlyInAnyOrder("what-do-i-do-after--uncertain", "a-file-damaged", "one", "one-1");
  }

  @Test
  void everyClassThatAPageNamesExists() throws IOException {
    var sources = files(".java").stream().map(file -> file.toString().replace(".java", "")).toList();
    var unknown = new ArrayList<String>();
    for (var page : files(".md")) {
      classes(String.join("\n", read(page)))
          .filter(name -> sources.stream().noneMatch(file -> file.endsWith("/" + name)))
          .forEach(name -> unknown.add(HOME.relativize(page) + ": " + name));
    }
    assertThat(unknown).isEmpty();
  }

  private static List<Path> manual() throws IOException {
    return files(".md").stream().filter(page -> page.startsWith(HOME.resolve("docs"))).toList();
  }

  private static String attribute(String build, Pattern place) {
    return place.matcher(build).results().findFirst().orElseThrow().group(1);
  }

  private static Stream<Path> linkedPages(Path page) {
    return relativeLinks(prose(page).stream()).map(target -> file(page, target))
        .filter(file -> file.toString().endsWith(".md"));
  }

  private static Path file(Path page, String target) {
    var path = target.replaceFirst("#.*", "");
    return path.isEmpty() ? page : page.resolveSibling(path).normalize();
  }

  private static Stream<String> relativeLinks(Stream<String> lines) {
    return lines.flatMap(line -> LINK.matcher(line).results())
        .map(link -> link.group(1) == null ? link.group(2) : link.group(1)).filter(target -> !target.contains("://"));
  }

  /** Class names in backquotes, as arguments of Maven, and with their packages. */
  private static Stream<String> classes(String page) {
    var tests = TESTS.matcher(page).results().flatMap(names -> Stream.of(names.group(1).split(",")));
    var qualified = QUALIFIED_CLASS.matcher(page).results().map(name -> name.group().replace('.', '/'));
    return Stream.of(CLASS.matcher(page).results().map(name -> name.group(1)), tests, qualified)
        .flatMap(names -> names);
  }

  private static List<Path> files(String ending) throws IOException {
    var files = new ArrayList<Path>();
    Files.walkFileTree(HOME, new SimpleFileVisitor<>() {
      @Override
      public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        var name = directory.getFileName().toString();
        boolean isSkipped = !directory.equals(HOME) && (name.startsWith(".") || NOT_OURS.contains(name)
            || UNTRACKED.stream().map(HOME::resolve).anyMatch(directory::equals));
        return isSkipped ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
      }

      @Override
      public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (file.toString().endsWith(ending)) {
          files.add(file);
        }
        return FileVisitResult.CONTINUE;
      }
    });
    return files;
  }

  private static boolean leadsSomewhere(Path page, String target) {
    int hash = target.indexOf('#');
    var file = file(page, target);
    return Files.exists(file) && (hash < 0 || anchors(prose(file)).contains(target.substring(hash + 1)));
  }

  /** The lines outside of code blocks. */
  private static List<String> prose(Path page) {
    var lines = new ArrayList<String>();
    boolean isCode = false;
    for (var line : read(page)) {
      if (line.startsWith("```")) {
        isCode = !isCode;
      } else if (!isCode) {
        lines.add(line);
      }
    }
    return lines;
  }

  private static List<String> read(Path page) {
    try {
      return Files.readAllLines(page);
    } catch (IOException failed) {
      throw new AssertionError(page + " cannot be read", failed);
    }
  }

  private static Set<String> anchors(List<String> lines) {
    var anchors = new HashSet<String>();
    for (var line : lines) {
      ANCHOR.matcher(line).results().forEach(anchor -> anchors.add(anchor.group(1)));
      if (line.matches("#{1,6} .*")) {
        var anchor = line.replaceFirst("#+ ", "").replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1").toLowerCase(Locale.ROOT)
            .replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
        int repeated = 0;
        while (!anchors.add(repeated == 0 ? anchor : anchor + "-" + repeated)) {
          repeated++;
        }
      }
    }
    return anchors;
  }
}
