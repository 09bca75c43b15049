package dev.torc.cli.transfer.export;

import dev.torc.cli.transfer.context.ImportState;
import dev.torc.engine.files.SyncedFile;
import dev.torc.protocol.resp.RespBuffer;
import dev.torc.protocol.resp.RespEncoder;
import dev.torc.protocol.resp.RespVersion;
import dev.torc.verticles.transfer.RespInput;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Keys with their siblings, on disk. The file exists only when it is complete. */
public record SiblingFile(Path path) {
  public boolean exists() {
    return Files.exists(path);
  }

  /** @param source passes the content to its argument */
  public void write(Consumer<Consumer<KeySiblings>> source) {
    var unfinished = path.resolveSibling(path.getFileName() + ".unfinished");
    try {
      try (var out = new BufferedOutputStream(Files.newOutputStream(unfinished))) {
        source.accept(siblings -> {
          var buffer = new RespBuffer();
          RespEncoder.encode(siblings.toResp(), RespVersion.RESP2, buffer);
          try {
            out.write(buffer.take());
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        });
      }
      SyncedFile.sync(unfinished);
      Files.move(unfinished, path, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException | UncheckedIOException failed) {
      throw ImportState.failure(path.getParent(), failed);
    }
  }

  /** Passes on the content in small pages, without what has expired. */
  public void read(Consumer<List<KeySiblings>> pages) {
    try (var file = Files.newInputStream(path)) {
      for (var in = new RespInput(file); in.hasNext();) {
        var page = new ArrayList<KeySiblings>();
        while (page.size() < KeySiblings.KEYS_AT_ONCE && in.hasNext()) {
          page.add(KeySiblings.ofResp(in.next(Integer.MAX_VALUE)).current());
        }
        pages.accept(page.stream().filter(it -> !it.values().isEmpty()).toList());
      }
    } catch (IOException failed) {
      throw ImportState.failure(path.getParent(), failed);
    }
  }
}
