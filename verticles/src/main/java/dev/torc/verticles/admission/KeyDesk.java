package dev.torc.verticles.admission;

import dev.torc.cluster.membership.gossip.KeySpread;
import dev.torc.cluster.network.message.Member;
import dev.torc.cluster.network.message.MemberState;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.acl.User;
import dev.torc.protocol.acl.UserTable;
import dev.torc.verticles.admission.KeyRequest.Answer;
import dev.torc.verticles.security.ClusterKey;
import dev.torc.verticles.security.ClusterKey.Stage;
import dev.torc.verticles.security.Credential;
import dev.torc.verticles.security.Handshake.Purpose;
import java.util.List;

/**
 * Decides for one moment what another node must prove to this one, and answers its login or its offer.
 *
 * @param cluster the cluster's name
 * @param self the entry of this node
 * @param members as gossip knows them
 * @param needsPassword whether the protected mode refuses a user without a password from the other node's address
 */
public record KeyDesk(ClusterKey key, String cluster, Member self, List<Member> members, UserTable users,
    boolean needsPassword) {

  /** The subject of a link's handshake. A stranger at a member's former address cannot relay it to that member. */
  public static String subject(Member callee) {
    return callee.id() + " " + callee.host() + ":" + callee.peerPort();
  }

  /** The secrets of which the other node must prove one. */
  public List<String> secrets(Purpose purpose, String subject) {
    return switch (purpose) {
      case LINK -> subject.equals(subject(self)) ? key.accepted() : List.of();
      case CALL -> key.accepted();
      case LOGIN -> users.find(Bytes.of(subject)).filter(user -> user.isOn() && key.isDemanded())
          .map(Credential::hashes).orElse(List.of());
      case OFFER -> key.isOutdated() ? key.accepted() : key.isDemanded() ? List.of() : List.of("");
    };
  }

  /** After the other node has proved a hash of the user's passwords. May write to the disk. */
  public Answer onLogin(String name, KeyRequest request) {
    var user = users.find(Bytes.of(name)).orElseGet(() -> User.fresh(Bytes.of(name)));
    if (!request.cluster().equals(cluster)) {
      return Answer.refused("this is the cluster " + cluster + ", not " + request.cluster() + " (torc.cluster.name)");
    }
    if (user.isFree() && needsPassword) {
      return Answer.refused("the cluster has torc.protected-mode and no password, so it admits only nodes of its own"
          + " machine. Set a password, or torc.cluster.secret on all nodes");
    }
    // This node may know all founders while one of them still has another key.
    boolean isFounding = key.stage() == Stage.PROVISIONAL
        || self.state() == MemberState.FOUNDING && self.founders() != 0;
    if (!Credential.isAdministrator(user) && !(isFounding && !Credential.hasAdministrator(users))) {
      return Answer.refused("the user " + name + " is no administrator: it may not run ACL SETUSER");
    }
    if (!isFounding && users.login(user.name(), Bytes.of(request.password())).isEmpty()) {
      return Answer.refused("the hash of the password of " + name + " is not enough. " + KeySearch.HOW_TO_LOG_IN);
    }
    if (key.made().isEmpty()) {
      return Answer.refused(key.isDemanded()
          ? "the cluster has a torc.cluster.secret. Give this node the same one"
          : "it has just dropped its provisional key, because the cluster demands none");
    }
    // The stage is read first, because the key changes no more once it is final.
    boolean isFinal = key.stage() == Stage.CLOSED;
    return new Answer("", key.takeIfLower(request.key()), isFinal);
  }

  /** Takes the key only if gossip names it as that of the members. May write to the disk. */
  public Answer onOffer(KeyRequest request) {
    if (key.isOutdated() && key.renewal(self, members).takes(ClusterKey.digest(request.key()))) {
      key.takeNext(request.key());
      return new Answer("", "", false);
    }
    var now = self.withAccess(self.access().with(key.state()));
    if (!request.cluster().equals(cluster) || !KeySpread.of(now, members).takes(ClusterKey.digest(request.key()))) {
      return Answer.refused("no member is known to have this key");
    }
    key.take(Stage.OPEN, request.key(), Stage.OPEN);
    return new Answer("", "", false);
  }
}
