package dev.torc.compat.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;

import dev.torc.compat.process.Cluster;
import dev.torc.compat.process.NativeCode;
import dev.torc.compat.process.Network;
import dev.torc.compat.process.Network.Loss;
import dev.torc.compat.process.OnEightCores;
import dev.torc.compat.process.Program;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each fault shows its effect, because a fault without an effect proves nothing. */
@Tag("system")
@OnEightCores
class FaultsTest {
  private static final int CLOSED_PORT = 9;
  /** The seconds to wait for an answer that must come. */
  private static final String LONG = "60";
  /** The seconds to wait for an answer that must not come. */
  private static final String SHORT = "2";

  @Test
  void aLongLineHoldsPacketsUpAndGoesAwayAgain() throws Exception {
    NativeCode.assumePossible();
    try (var network = Network.of(1)) {
      assertThatThrownBy(() -> connect(network.address(0))).isInstanceOf(ConnectException.class);
      long begin = System.nanoTime();
      try (var line = network.lengthen(0, 150, 50, 30, 1)) {
        assertThat(line).isNotNull();
        assertThatThrownBy(() -> connect(network.address(0))).isInstanceOf(ConnectException.class);
        assertThat(System.nanoTime() - begin).as("there and back").isGreaterThan(300_000_000);
      }
      assertThatThrownBy(() -> connect(network.address(0))).isInstanceOf(ConnectException.class);
    }
  }

  private static void connect(String address) throws IOException {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(address, CLOSED_PORT), 60_000);
    }
  }

  @Test
  void whatIsLostOneWayOrBothGetsNoAnswer() {
    try (var network = Network.of(3)) {
      assertThat(answers(network, 0, 1, LONG)).isTrue();
      network.apply(Loss.onWay(List.of(1), List.of(0)));
      assertThat(answers(network, 0, 1, SHORT)).isFalse();
      assertThat(answers(network, 0, 2, LONG)).isTrue();
      network.apply(Loss.between(List.of(0), List.of(2)));
      assertThat(answers(network, 0, 1, LONG)).isTrue();
      assertThat(answers(network, 2, 0, SHORT)).isFalse();
      network.apply(List.of(new Loss(0, 1, 99)));
      assertThat(answers(network, 0, 2, LONG)).isTrue();
      network.heal();
      assertThat(answers(network, 2, 0, LONG)).isTrue();
    }
  }

  /** A refused connection is an answer too. */
  private static boolean answers(Network network, int from, int to, String seconds) {
    var line = new ArrayList<>(network.on(from));
    line.addAll(List.of("timeout", seconds, "bash", "-c", "</dev/tcp/" + network.address(to) + "/" + CLOSED_PORT));
    return Program.run(line.toArray(String[]::new)).text().contains("refused");
  }

  @Test
  void aPowerCutLeavesOfAFileWhatWasSynced() throws IOException {
    NativeCode.assumePossible();
    Path file = Cluster.fresh("synced").resolve("file");
    write(file, "conv=fsync");
    write(file, "oflag=append", "conv=notrunc");
    assertThat(Files.size(file)).isEqualTo(20_480);
    assertThat(PowerSupply.damage(file, Tear.CUT, new Random(1))).isEqualTo(10_240);
    assertThat(Files.size(file)).isEqualTo(10_240);
    write(file, "oflag=append", "conv=notrunc,fdatasync");
    assertThat(PowerSupply.damage(file, Tear.CUT, new Random(1))).isZero();
    Path never = file.resolveSibling("never");
    write(never, "conv=notrunc");
    assertThat(PowerSupply.damage(never, Tear.CUT, new Random(1))).isEqualTo(10_240);
  }

  @ParameterizedTest
  @EnumSource(names = {"HOLES", "GARBAGE", "ZEROS"})
  void aPowerCutTearsOnlyWhatWasNotSynced(Tear tear) throws IOException {
    NativeCode.assumePossible();
    Path file = Cluster.fresh("torn").resolve("file");
    write(file, "conv=fsync");
    write(file, "oflag=append", "conv=notrunc", "count=50");
    byte[] before = Files.readAllBytes(file);
    assertThat(PowerSupply.damage(file, tear, new Random(1))).isEqualTo(51_200);
    byte[] after = Files.readAllBytes(file);
    assertThat(after).hasSameSizeAs(before).startsWith(Arrays.copyOf(before, 10_240));
    var pages = IntStream.range(2, 15).mapToObj(page -> fate(page, before, after)).toList();
    assertThat(pages.get(1)).isNotEqualTo("kept");
    assertThat(pages).hasSameElementsAs(switch (tear) {
      case HOLES, ZEROS, CUT -> List.of("kept", "zeros");
      case GARBAGE -> List.of("garbage");
    });
    assertThat(pages.lastIndexOf("kept") > 1).as("a page behind a lost one is there").isEqualTo(tear == Tear.HOLES);
    assertThat(PowerSupply.damage(file, Tear.CUT, new Random(1))).as("the next cut").isZero();
  }

  /** What became of the unsynced bytes of a page. */
  private static String fate(int page, byte[] before, byte[] after) {
    int from = Math.max(10_240, page * Tear.PAGE_BYTES);
    int to = (page + 1) * Tear.PAGE_BYTES;
    if (Arrays.equals(before, from, to, after, from, to)) {
      return "kept";
    }
    return Arrays.equals(new byte[to], from, to, after, from, to) ? "zeros" : "garbage";
  }

  /** The heap of a node limits its threads, too. */
  @Test
  void aNodeOnEightCoresHasFourEventLoopsAndTwoShards() throws IOException {
    try (var node = Cluster.start("threads", 1); var threads = Files.list(Path.of("/proc/" + node.pid(0), "task"))) {
      var names = threads.map(thread -> contentOf(thread.resolve("comm").toFile())).toList();
      assertThat(names).filteredOn(name -> name.startsWith("vert.x-eventloo")).hasSize(4);
      assertThat(names).filteredOn(name -> name.startsWith("torc-shard-")).hasSize(2);
    }
  }

  private static void write(Path file, String... options) {
    var line = new ArrayList<>(List.of("dd", "if=/dev/urandom", "of=" + file, "bs=1024", "count=10"));
    line.addAll(List.of(options));
    Program dd = Program.run(line, Map.of("LD_PRELOAD", NativeCode.library("synced").toString()), new byte[0]);
    assertThat(dd.exit()).as(dd.text()).isZero();
  }

  @Test
  void aWrongClockIsOffBySoMuch() {
    NativeCode.assumePossible();
    var clock = new WrongClock(Cluster.fresh("clock").resolve("clock"));
    for (int secondsAhead : new int[] {0, 600, -120}) {
      clock.set(secondsAhead);
      long before = System.currentTimeMillis() / 1_000;
      var date = Program.run(List.of("date", "+%s"), clock.environment(), new byte[0]);
      long after = System.currentTimeMillis() / 1_000;
      assertThat(Long.parseLong(date.out().strip()) - secondsAhead).isBetween(before, after);
    }
  }

  @Test
  void aFullDiskTakesNothingUntilItIsFreed() throws IOException {
    Network.assumePossible();
    Path directory = Cluster.fresh("small").resolve("disk");
    try (var disk = SmallDisk.mount(directory)) {
      disk.fill();
      assertThatThrownBy(() -> Files.write(directory.resolve("more"), new byte[10_000]))
          .hasMessageContaining("No space left");
      disk.free();
      Files.write(directory.resolve("more"), new byte[10_000]);
    }
    assertThat(SmallDisk.mounted()).doesNotContain(directory.toString());
  }
}
