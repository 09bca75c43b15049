package dev.torc.compat.process;

import dev.torc.compat.resp.RespSocket;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** SeaweedFS on 127.0.0.1, with the bucket "torc" and one user. */
public record S3Server(Process process, int port) implements AutoCloseable {
  public static final String SECRET = "the-secret-of-the-tests";

  public static S3Server start() throws IOException {
    var directory = Cluster.fresh("s3");
    int port = Ports.base(4);
    var users = Files.writeString(directory.resolve("users.json"), """
        {"identities": [{"name": "tests", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "tests", "secretKey": "%s"}]}]}""".formatted(SECRET));
    var line = List.of(Program.fetched("tools", "weed"), "-logtostderr", "server", "-dir=" + directory, "-ip=127.0.0.1",
        "-ip.bind=127.0.0.1", "-s3", "-s3.config=" + users,
        "-s3.port=" + port, "-master.port=" + (port + 1), "-volume.port=" + (port + 2), "-filer.port=" + (port + 3),
        "-s3.port.iceberg=0",
        "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=256", "-volume.max=32");
    var server = new S3Server(
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()).start(),
        port);
    Runtime.getRuntime().addShutdownHook(new Thread(server::close));
    try (var http = HttpClient.newHttpClient()) {
      var bucket = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 3) + "/buckets/torc/ready"))
          .PUT(HttpRequest.BodyPublishers.ofString("yes")).build();
      Eventually.that("the bucket takes objects", Duration.ofSeconds(90), () -> {
        RespSocket.connect(port).close();
        return http.send(bucket, HttpResponse.BodyHandlers.discarding()).statusCode() == 201;
      });
    }
    return server;
  }

  /** With these, the AWS library asks no other host. */
  public Map<String, String> variables() {
    return Map.of("TORC_BACKUP_ENDPOINT", "http://127.0.0.1:" + port, "TORC_BACKUP_ACCESS_KEY", "tests",
        "TORC_BACKUP_SECRET", SECRET, "TORC_BACKUP_REGION", "us-east-1", "AWS_EC2_METADATA_DISABLED", "true");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
