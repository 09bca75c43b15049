package dev.torc.engine;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.torc.engine.config.EngineException;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

class EndlessStallTest {
  @Test
  void aSaveBeforeTheNodeServesEndsWithAnErrorThatNamesTheDisk() {
    var stall = new RocksDBException(new Status(Status.Code.Incomplete, Status.SubCode.None, "Write stall"));
    Runnable refused = () -> {
      throw new EngineException("votes are not saved", stall);
    };
    assertThatThrownBy(() -> RocksEngine.outlastStall(refused, 1)).hasMessageContaining("free space");
  }
}
