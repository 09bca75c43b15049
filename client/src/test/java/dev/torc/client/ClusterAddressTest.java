package dev.torc.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterAddressTest {
  @Test
  void anAddressHasHostsAndMayHaveAUserADatabaseAndTls() {
    var address = ClusterAddress.parse("rediss://shop:p%40ss+:x@n1,n2:7002,[::1]:7003/15", TorcOptions.defaults());
    assertThat(address.seeds()).hasToString("[n1:7001, n2:7002, [::1]:7003]");
    assertThat(address.database()).isEqualTo(15);
    assertThat(address.options().user).isEqualTo("shop");
    assertThat(address.options().password).isEqualTo("p@ss+:x");
    assertThat(address.options().tls).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "http://n1", "redis://:secret@n1:0", "redis://:secret@n1/16", "redis://n1,", "n1:70000"})
  void anotherFormIsRefusedWithoutItsPassword(String text) {
    assertThatThrownBy(() -> ClusterAddress.parse(text, TorcOptions.defaults()))
        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("allowed: redis[s]://")
        .hasMessageNotContaining("secret");
  }

  /** The numbers are those of CLUSTER KEYSLOT. */
  @ParameterizedTest
  @CsvSource({"123456789, 12739", "foo, 12182", "{foo}bar, 12182", "x{foo}{y}, 12182", "foo{}{bar}, 8363"})
  void aKeyHasTheSlotOfRedisCluster(String key, int slot) {
    assertThat(ClientRing.slotOf(TorcCommand.word(key))).isEqualTo(slot);
  }
}
