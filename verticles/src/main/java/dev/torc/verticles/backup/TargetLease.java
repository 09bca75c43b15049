package dev.torc.verticles.backup;

import dev.torc.verticles.time.SystemClock;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Keeps uploads and the deletion of pieces apart. Each side writes its mark, and then looks for marks of the other
 * side. So at least one of them sees the other. Only the target's clock judges the age of a mark.
 */
final class TargetLease implements AutoCloseable {
  /** The mark of a process that has died counts for so long. Its holder trusts it for half of that time. */
  static final long MILLIS = 600_000;

  private static final String FOLDER = "leases/";
  private static final long RENEWAL_MILLIS = 30_000;

  enum Use {
    UPLOAD,
    DELETE
  }

  private final BackupTarget target;
  private final Use use;
  private final String name;
  private long writtenMillis = SystemClock.now().steadyMillis();

  TargetLease(BackupTarget target, Use use) {
    this.target = target;
    this.use = use;
    this.name = FOLDER + use + "-" + UUID.randomUUID();
    target.write(name, new byte[1]);
  }

  String name() {
    return name;
  }

  /** The time at the target; empty while the other side works. */
  OptionalLong admission() {
    var marks = target.list(FOLDER);
    long nowMillis = marks.stream().filter(it -> it.name().equals(name)).findFirst()
        .orElseThrow(() -> new BackupException("the target does not list " + name + ", which was just written"))
        .modifiedMillis();
    var other = FOLDER + (use == Use.UPLOAD ? Use.DELETE : Use.UPLOAD);
    marks.stream().filter(it -> nowMillis - it.modifiedMillis() > MILLIS).forEach(it -> target.delete(it.name()));
    return marks.stream().anyMatch(it -> it.name().startsWith(other) && nowMillis - it.modifiedMillis() <= MILLIS)
        ? OptionalLong.empty()
        : OptionalLong.of(nowMillis);
  }

  /** Precedes each step that needs the lease. */
  void renew() {
    long nowMillis = SystemClock.now().steadyMillis();
    if (nowMillis - writtenMillis > MILLIS / 2) {
      throw new BackupException("the lease at the target has ended, because this process was paused; try again");
    }
    if (nowMillis - writtenMillis > RENEWAL_MILLIS) {
      target.write(name, new byte[1]);
      writtenMillis = nowMillis;
    }
  }

  @Override
  public void close() {
    target.delete(name);
  }
}
