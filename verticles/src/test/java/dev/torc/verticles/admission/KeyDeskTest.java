package dev.torc.verticles.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.verticles.config.AccessSettings;
import dev.torc.verticles.config.NodeConfig;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.Handshake.Purpose;
import dev.torc.verticles.security.Secrets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KeyDeskTest {
  private static final Member SELF = Member.founding(new NodeId(1), "n1", 1, "host", 7001, 17001, "", "", 1);
  private static final String USERS = "default off\nroot on >root-pass +@all\nshop on >shop-pass ~* +@all -@admin";

  private ClusterKey key = ClusterKey.none(Optional.empty());

  private static AccessSettings access(String users) {
    return NodeConfig.of(Map.of("torc.users", users)).access();
  }

  private KeyDesk desk(Stage stage, String users, boolean needsPassword) {
    key.take("m-key", stage);
    return new KeyDesk(key, "torc", SELF, List.of(SELF), access(users).table(), needsPassword);
  }

  private static KeyRequest with(String password) {
    return new KeyRequest("torc", password, "a-lower-key");
  }

  @Test
  void onlyAnAdministratorWithThePasswordItselfGetsTheKey() {
    var desk = desk(Stage.CLOSED, USERS, false);

    assertThat(desk.onLogin("root", with("root-pass"))).isEqualTo(new KeyRequest.Answer("", "m-key", true));
    assertThat(desk.onLogin("root", with("")).refusal()).contains("hash of the password of root is not enough");
    assertThat(desk.onLogin("shop", with("shop-pass")).refusal()).contains("no administrator");
    assertThat(desk.onLogin("root", new KeyRequest("other", "root-pass", "")).refusal()).contains("cluster.name");
    assertThat(desk.secrets(Purpose.LOGIN, "default")).isEmpty();
    assertThat(desk.secrets(Purpose.LOGIN, "unknown")).isEmpty();
  }

  @Test
  void foundersKeepTheLowerKeyAndNeedOnlyTheirCommonConfiguration() {
    assertThat(desk(Stage.PROVISIONAL, USERS, false).onLogin("root", with("")))
        .isEqualTo(new KeyRequest.Answer("", "a-lower-key", false));
    assertThat(desk(Stage.PROVISIONAL, USERS, false).onLogin("shop", with("shop-pass")).key()).isEmpty();
    var onlyShop = "default off\nshop on >shop-pass +get";
    assertThat(desk(Stage.PROVISIONAL, onlyShop, false).onLogin("shop", with("")).key()).isNotEmpty();
    assertThat(desk(Stage.CLOSED, onlyShop, false).onLogin("shop", with("shop-pass")).key()).isEmpty();
    assertThat(access(onlyShop).logins()).containsExactly(Credential.of("shop", "shop-pass"));
    assertThat(access(USERS).logins()).containsExactly(Credential.of("root", "root-pass"));
  }

  @Test
  void theHashIsEnoughUntilTheClusterHasFormed() {
    var users = desk(Stage.CLOSED, USERS, false).users();
    for (var state : List.of(MemberState.FOUNDING, MemberState.NORMAL)) {
      var self = SELF.withStanding(state, 1, 0);

      assertThat(new KeyDesk(key, "torc", self, List.of(self), users, false).onLogin("root", with("")).key())
          .isEqualTo(state == MemberState.FOUNDING ? "m-key" : "");
    }
  }

  @Test
  void theProtectedModeGivesTheKeyWithoutAPasswordOnlyToItsOwnMachine() {
    assertThat(desk(Stage.CLOSED, "", false).onLogin("default", with("")).key()).isEqualTo("m-key");
    assertThat(desk(Stage.CLOSED, "", true).onLogin("default", with("")).refusal()).contains("protected-mode");
    assertThat(desk(Stage.CLOSED, USERS, true).onLogin("root", with("root-pass")).key()).isEqualTo("m-key");
  }

  @Test
  void anOpenClusterHandsItsKeyToNoLogin() {
    assertThat(desk(Stage.OPEN, "", false).secrets(Purpose.LOGIN, "default")).isEmpty();
  }

  @Test
  void aSecretIsNotHandedOut() {
    key = ClusterKey.none(Optional.of(new Secrets(List.of("the secret of the cluster"), Optional.empty())));
    var desk = desk(Stage.CLOSED, USERS, false);
    key.useSecret(Stage.CLOSED);

    assertThat(desk.onLogin("root", with("root-pass")))
        .isEqualTo(KeyRequest.Answer.refused("the cluster has a torc.cluster.secret. Give this node the same one"));
  }

  @Test
  void aLinkThatWasMeantForAnotherNodeOrAddressProvesNothing() {
    var desk = desk(Stage.CLOSED, USERS, false);
    var moved = Member.founding(SELF.id(), "n1", 1, "former-host", 7001, 17001, "", "", 1);

    assertThat(desk.secrets(Purpose.LINK, KeyDesk.subject(SELF))).containsExactly("m-key");
    assertThat(desk.secrets(Purpose.LINK, KeyDesk.subject(moved))).isEmpty();
    assertThat(desk.secrets(Purpose.OFFER, "")).isEmpty();
  }

  @Test
  void aDefaultUserWithoutAPasswordButWithFewRightsGuardsTheCluster() {
    assertThat(Credential.isNeeded(access("default on nopass +ping").table())).isTrue();
    assertThat(Credential.isNeeded(access("shop on >shop-pass +get").table())).isFalse();
  }
}
