package dev.torc.verticles.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.net.SocketAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnMachineTest {

  @ParameterizedTest
  @CsvSource({"127.0.0.1, false", "127.0.1.5, false", "::1, false", "localhost, false", "0.0.0.0, true", "::, true",
      "192.0.2.1, true", "127.example.org, true"})
  void onlyTheLoopbackHidesANodeFromOtherMachines(String bind, boolean isExposed) {
    assertThat(new OwnMachine(bind).isExposed()).isEqualTo(isExposed);
  }

  @ParameterizedTest
  @CsvSource({"0.0.0.0, 127.0.0.1, true", "::, ::1, true", "0.0.0.0, 192.0.2.2, false", "0.0.0.0, 192.0.2.1, false",
      "192.0.2.1, 192.0.2.1, true", "192.0.2.1, 192.0.2.2, false"})
  void theOwnAddressCountsOnlyIfTheNodeIsBoundToIt(String bind, String remote, boolean isOwn) {
    assertThat(new OwnMachine(bind).has(SocketAddress.inetSocketAddress(40_000, remote),
        SocketAddress.inetSocketAddress(7_001, "192.0.2.1"))).isEqualTo(isOwn);
  }

  @Test
  void aSeedAtTheBoundAddressIsOnThisMachine() throws UnknownHostException {
    assertThat(new OwnMachine("192.0.2.1").has("192.0.2.1")).isTrue();
    assertThat(new OwnMachine("192.0.2.1").has("192.0.2.2")).isFalse();
  }
}
