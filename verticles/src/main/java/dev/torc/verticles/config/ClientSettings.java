package dev.torc.verticles.config;

import dev.torc.verticles.config.file.Settings;
import dev.torc.verticles.config.memory.HeapPlan;

/**
 * The port for clients, and the limits of their connections.
 *
 * @param port for RESP
 * @param maxClients the greatest number of connections at a time
 * @param idleTimeoutMillis a silent connection is closed after this time; 0 for never
 * @param commandTimeoutMillis a connection with an incomplete command is closed after this time; 0 for never
 * @param loginTimeoutMillis a connection that has to log in and does not is closed after this time; 0 for never
 * @param unreadTimeoutMillis a connection that leaves replies unread and sends nothing is closed after this time; 0 for
 *   never
 * @param stopDelayMillis the node serves for this time after it was asked to stop
 * @param outputPauseBytes unread replies at which the next commands of a connection wait
 * @param outputLimitBytes unread replies and waiting commands at which a connection is closed
 * @param inputLimitBytes memory for the large commands of all connections together
 * @param replyLimitBytes memory for the large replies of all connections together
 * @param maxPipelined commands of one connection in progress at a time
 * @param maxBulkBytes the longest argument (proto-max-bulk-len)
 * @param maxKeyBytes the longest key
 * @param maxMultibulk the most arguments in one command
 * @param maxInlineBytes the longest inline command
 * @param isStandalone whether the port looks like a Redis server without a cluster
 */
public record ClientSettings(int port, int maxClients, long idleTimeoutMillis, long commandTimeoutMillis,
    long loginTimeoutMillis, long unreadTimeoutMillis, long stopDelayMillis, long outputPauseBytes,
    long outputLimitBytes,
    long inputLimitBytes, long replyLimitBytes,
    int maxPipelined,
    int maxBulkBytes, int maxKeyBytes, int maxMultibulk,
    int maxInlineBytes, boolean isStandalone) {

  private static final long WEEK_MILLIS = 7 * 24 * 3_600_000L;

  public ClientSettings {
    Allowed.port("torc.client.port", port);
    Allowed.count("torc.client.max-clients", maxClients, 1, 1_000_000);
    Allowed.millis("torc.client.idle-timeout", idleTimeoutMillis, 0, WEEK_MILLIS);
    Allowed.millis("torc.client.command-timeout", commandTimeoutMillis, 0, 3_600_000);
    Allowed.millis("torc.client.login-timeout", loginTimeoutMillis, 0, 3_600_000);
    Allowed.millis("torc.client.unread-timeout", unreadTimeoutMillis, 0, 3_600_000);
    Allowed.millis("torc.client.stop-delay", stopDelayMillis, 0, 300_000);
    Allowed.bytes("torc.client.output-limit", outputLimitBytes, 16 << 10, 4L << 30);
    Allowed.bytes("torc.client.output-pause", outputPauseBytes, 16 << 10, outputLimitBytes);
    Allowed.count("torc.client.max-pipelined", maxPipelined, 1, 100_000);
    Allowed.bytes("torc.client.max-bulk", maxBulkBytes, 1 << 10, 512 << 20);
    Allowed.bytes("torc.client.max-key", maxKeyBytes, 1, 64 << 10);
    Allowed.bytes("torc.client.input-limit", inputLimitBytes, 3L * maxBulkBytes, 1L << 40);
    Allowed.bytes("torc.client.reply-limit", replyLimitBytes, 64 << 10, 1L << 40);
    Allowed.count("torc.client.max-multibulk", maxMultibulk, 16, 1 << 24);
    Allowed.bytes("torc.client.max-inline", maxInlineBytes, 64, 1 << 20);
  }

  static ClientSettings from(Settings settings, HeapPlan heap) {
    int maxBulkBytes = settings.bytesInt("torc.client.max-bulk");
    return new ClientSettings(settings.count("torc.client.port"), settings.count("torc.client.max-clients"),
        settings.millis("torc.client.idle-timeout"), settings.millis("torc.client.command-timeout"),
        settings.millis("torc.client.login-timeout"), settings.millis("torc.client.unread-timeout"),
        settings.millis("torc.client.stop-delay"),
        settings.bytes("torc.client.output-pause"), settings.bytes("torc.client.output-limit"),
        settings.autoOrBytes("torc.client.input-limit", heap.commandBytes(maxBulkBytes)),
        settings.autoOrBytes("torc.client.reply-limit", heap.replyBytes()),
        settings.count("torc.client.max-pipelined"), maxBulkBytes,
        settings.bytesInt("torc.client.max-key"), settings.count("torc.client.max-multibulk"),
        settings.bytesInt("torc.client.max-inline"), settings.flag("torc.client.standalone"));
  }
}
