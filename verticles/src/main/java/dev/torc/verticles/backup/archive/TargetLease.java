package dev.torc.verticles.backup.archive;

import dev.torc.verticles.time.SystemClock;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps uploads and the deletion of pieces apart. Each side writes its mark, and then looks for marks of the other
 * side. So at least one of them sees the other. Only the target's clock judges the age of a mark.
 *
 * <p>
 * A target may refuse deletions. Then a mark ends by another content.
 */
public final class TargetLease implements AutoCloseable {
  /** The mark of a process that has died counts for so long. Its holder trusts it for half of that time. */
  static final long MILLIS = 600_000;

  private static final Logger LOG = LoggerFactory.getLogger(TargetLease.class);
  private static final String FOLDER = "leases/";
  /** Other names in the folder are not of Torc. */
  private static final Pattern MARK = Pattern
      .compile(
          FOLDER + "((UPLOAD|DELETE)-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|" + BackupArchive.DRAFTS + ")");
  private static final int ENDED_BYTES = 2;
  private static final long RENEWAL_MILLIS = 30_000;

  public enum Use {
    UPLOAD,
    DELETE
  }

  private final BackupTarget target;
  private final Use use;
  private final String name;
  private long writtenMillis = SystemClock.now().steadyMillis();

  public TargetLease(BackupTarget target, Use use) {
    this.target = target;
    this.use = use;
    this.name = FOLDER + use + "-" + UUID.randomUUID();
    target.write(name, new byte[1]);
  }

  public String name() {
    return name;
  }

  /** The time at the target; empty while the other side works. */
  public OptionalLong admission() {
    var marks = target.list(FOLDER).stream().filter(it -> MARK.matcher(it.name()).matches()).toList();
    long nowMillis = marks.stream().filter(it -> it.name().equals(name)).findFirst()
        .orElseThrow(() -> new BackupException("the target does not list " + name + ", which was just written"))
        .modifiedMillis();
    var other = FOLDER + (use == Use.UPLOAD ? Use.DELETE : Use.UPLOAD);
    var isOld = marks.stream().collect(Collectors.partitioningBy(it -> nowMillis - it.modifiedMillis() > MILLIS));
    try {
      isOld.get(true).forEach(it -> target.delete(it.name()));
    } catch (BackupException refused) {
      LOG.debug("old leases stay at the target: {}", refused.getMessage());
    }
    return isOld.get(false).stream().anyMatch(it -> it.name().startsWith(other) && it.bytes() != ENDED_BYTES)
        ? OptionalLong.empty()
        : OptionalLong.of(nowMillis);
  }

  /** Precedes each step that needs the lease. */
  public void renew() {
    long nowMillis = SystemClock.now().steadyMillis();
    if (nowMillis - writtenMillis > MILLIS / 2) {
      throw new BackupException("the lease at the target has ended, because this process was paused; try again");
    }
    if (nowMillis - writtenMillis > RENEWAL_MILLIS) {
      target.write(name, new byte[1]);
      writtenMillis = nowMillis;
    }
  }

  /** It does not fail, because the work under the lease is done. */
  @Override
  public void close() {
    try {
      target.delete(name);
    } catch (BackupException refused) {
      try {
        target.write(name, new byte[ENDED_BYTES]);
      } catch (BackupException failed) {
        LOG.warn("the lease {} stays for {} minutes: {}", name, MILLIS / 60_000, failed.getMessage());
      }
    }
  }
}
