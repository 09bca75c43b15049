package dev.torc.verticles.transfer;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.resp.RespValue;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/**
 * What imports have in a cluster until they are complete: keys with their progress, and times of expiry that are moved
 * into a <em>band</em> behind the year 3000. No copy of the cluster's data may take these for data.
 */
public final class UnfinishedImports {
  /** Of the keys with the progress. */
  public static final String PREFIX = "torc-import:";
  public static final long BAND_MILLIS = 1L << 43;
  /** The bands begin at so many times their length. They end at the latest time that a field can have. */
  public static final int BANDS = 4;
  private static final byte[] OWN = Bytes.of(PREFIX).array();

  private UnfinishedImports() {}

  public static boolean isOwnKey(Bytes name) {
    return Arrays.equals(name.array(), 0, Math.min(name.size(), OWN.length), OWN, 0, OWN.length);
  }

  /** This key exists while an import has the band. */
  public static String keyOfBand(Object band) {
    return PREFIX + "band:" + band;
  }

  /** Gives the real time for each time in the cluster. One thread uses it. */
  public static final class RealTimes implements LongUnaryOperator {
    private final KeyServer cluster;
    /** A band stays here after its import, because a time may have been read before. */
    private final boolean[] isTaken = new boolean[BANDS];

    public RealTimes(KeyServer cluster) {
      this.cluster = cluster;
      findImports();
    }

    void findImports() {
      var owners = cluster.ask(0,
          IntStream.range(0, BANDS).mapToObj(band -> KeyServer.words("GET", keyOfBand(band))).toList());
      for (int band = 0; band < BANDS; band++) {
        isTaken[band] |= owners.get(band) instanceof RespValue.Bulk;
      }
    }

    @Override
    public long applyAsLong(long millis) {
      long band = millis / BAND_MILLIS - BANDS;
      if (band < 0 || band >= BANDS) {
        return millis;
      }
      if (!isTaken[(int) band]) {
        findImports();
      }
      return isTaken[(int) band] ? millis % BAND_MILLIS : millis;
    }
  }
}
