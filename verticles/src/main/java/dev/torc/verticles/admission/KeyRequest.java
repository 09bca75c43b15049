package dev.torc.verticles.admission;

import dev.torc.protocol.binary.ByteReader;
import dev.torc.protocol.binary.ByteWriter;

/**
 * The question of a login or an offer. It travels sealed, as does its {@link Answer}.
 *
 * @param cluster the cluster's name
 * @param password of the user that logs in. The handshake proves only its hash, which backups and ACL LIST contain
 * @param key the key that the asking node has; empty if it offers none
 */
public record KeyRequest(String cluster, String password, String key) {

  /**
   * @param refusal why the node gets no key; empty if it gets one
   * @param key empty after a refusal, and for an offer
   * @param isFinal false while founders still compare their keys
   */
  public record Answer(String refusal, String key, boolean isFinal) {
    static Answer refused(String why) {
      return new Answer(why, "", false);
    }

    public byte[] encode() {
      return new ByteWriter(128).text(refusal).text(key).bool(isFinal).toArray();
    }

    static Answer decode(byte[] bytes) {
      var in = new ByteReader(bytes);
      var answer = new Answer(in.text(), in.text(), in.bool());
      in.end();
      return answer;
    }

    /** Omits the key. */
    @Override
    public String toString() {
      return "Answer[" + refusal + "]";
    }
  }

  byte[] encode() {
    return new ByteWriter(128).text(cluster).text(password).text(key).toArray();
  }

  /** @throws dev.torc.protocol.binary.MalformedException if the bytes are no such request */
  public static KeyRequest decode(byte[] bytes) {
    var in = new ByteReader(bytes);
    var request = new KeyRequest(in.text(), in.text(), in.text());
    in.end();
    return request;
  }

  /** Omits the password and the key. */
  @Override
  public String toString() {
    return "KeyRequest[" + cluster + "]";
  }
}
