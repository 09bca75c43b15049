package dev.torc.commands.algorithm;

import dev.torc.protocol.Bytes;
import dev.torc.protocol.rdb.DumpPayload;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Estimates the number of distinct elements (Flajolet, Fusy, Gandouet, Meunier, 2007), with the estimator of Ertl
 * (2017). The string and the hash are those of Redis, so both servers can use each other's values.
 *
 * <pre>
 * string = "HYLL" encoding (1) unused (3) count (8, little-endian; its highest bit: outdated) registers
 * dense  = 6 bits for each register, the lowest bits first
 * sparse = runs of equal registers: 00nnnnnn and 01nnnnnn nnnnnnnn for zeros, 1vvvvvnn for others; each number less 1
 * </pre>
 */
public final class HyperLogLog {
  private static final int INDEX_BITS = 14;
  private static final int REGISTERS = 1 << INDEX_BITS;
  private static final int RANK_BITS = Long.SIZE - INDEX_BITS;
  private static final int REGISTER_BITS = 6;
  private static final int REGISTER_MASK = (1 << REGISTER_BITS) - 1;
  private static final Bytes MAGIC = Bytes.of("HYLL");
  private static final int ENCODING_AT = 4;
  private static final int COUNT_AT = 8;
  private static final int HEADER_BYTES = 16;
  private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;
  /** Redis's {@code hll-sparse-max-bytes}. */
  private static final int MOST_SPARSE_BYTES = 3_000;
  private static final int MOST_SPARSE_RANK = 32;
  private static final int SHORT_ZEROS = 64;
  private static final int LONGEST_RUN = 4;
  private static final int LONG_ZEROS_BIT = 0x40;
  private static final int RANK_BIT = 0x80;
  private static final long SEED = 0xadc83b19L;
  private static final long MULTIPLIER = 0xc6a4a7935bd1e995L;
  /** 1 / (2 ln 2). */
  private static final double ALPHA = 0.7213475204444817;

  /** A header and dense registers. One more byte lets each register be read as two bytes. */
  private final byte[] bytes = new byte[DENSE_BYTES + 1];

  /** Without elements. */
  public HyperLogLog() {
    System.arraycopy(MAGIC.array(), 0, bytes, 0, MAGIC.size());
    bytes[ENCODING_AT] = SPARSE;
  }

  /** Whether the string begins as a HyperLogLog. Its runs may still be damaged. */
  public static boolean hasHeader(Bytes value) {
    return value.size() >= HEADER_BYTES && value.slice(0, MAGIC.size()).equals(MAGIC)
        && (value.at(ENCODING_AT) == SPARSE || value.at(ENCODING_AT) == DENSE && value.size() == DENSE_BYTES);
  }

  /** The count that Redis has left in the header; empty if it is outdated. */
  public static OptionalLong storedCount(Bytes value) {
    long count = DumpPayload.unsigned(value.array(), COUNT_AT, Long.BYTES);
    return count < 0 ? OptionalLong.empty() : OptionalLong.of(count);
  }

  /** Empty if the runs are damaged. The value must have a header. */
  public static Optional<HyperLogLog> read(Bytes value) {
    var read = new HyperLogLog();
    boolean isDense = value.at(ENCODING_AT) == DENSE;
    System.arraycopy(value.array(), 0, read.bytes, 0, isDense ? DENSE_BYTES : HEADER_BYTES);
    return isDense || read.readRuns(value) ? Optional.of(read) : Optional.empty();
  }

  private boolean readRuns(Bytes value) {
    int index = 0;
    int at = HEADER_BYTES;
    while (at < value.size() && index < REGISTERS) {
      int first = value.at(at++) & 0xff;
      if (first >= RANK_BIT) {
        for (int left = first % LONGEST_RUN; left >= 0; left--, index++) {
          raise(Math.min(index, REGISTERS - 1), (first - RANK_BIT) / LONGEST_RUN + 1);
        }
      } else if (first < LONG_ZEROS_BIT) {
        index += first + 1;
      } else if (at < value.size()) {
        index += ((first - LONG_ZEROS_BIT) << Byte.SIZE | value.at(at++) & 0xff) + 1;
      }
    }
    return index == REGISTERS && at == value.size();
  }

  /** The string, with its count marked as outdated. A dense one never becomes sparse again. */
  public Bytes toBytes() {
    bytes[HEADER_BYTES - 1] |= Byte.MIN_VALUE;
    var sparse = bytes[ENCODING_AT] == SPARSE ? runs() : Optional.<Bytes>empty();
    return sparse.orElseGet(() -> {
      bytes[ENCODING_AT] = DENSE;
      return Bytes.of(Arrays.copyOf(bytes, DENSE_BYTES));
    });
  }

  /** Empty if the sparse form is too long, or cannot hold a register. */
  private Optional<Bytes> runs() {
    var out = Arrays.copyOf(bytes, MOST_SPARSE_BYTES + 2);
    int size = HEADER_BYTES;
    int index = 0;
    while (index < REGISTERS && size <= MOST_SPARSE_BYTES) {
      int rank = register(index);
      int more = 0;
      while (++index < REGISTERS && register(index) == rank && (rank == 0 || more < LONGEST_RUN - 1)) {
        more++;
      }
      if (rank > MOST_SPARSE_RANK) {
        return Optional.empty();
      }
      if (more >= SHORT_ZEROS) {
        out[size++] = (byte) (LONG_ZEROS_BIT | more >> Byte.SIZE);
      }
      out[size++] = (byte) (rank == 0 ? more : RANK_BIT + (rank - 1) * LONGEST_RUN + more);
    }
    return size > MOST_SPARSE_BYTES ? Optional.empty() : Optional.of(Bytes.of(Arrays.copyOf(out, size)));
  }

  // ---- registers

  /** They are the same in both encodings, and whatever count is stored. */
  public Bytes registers() {
    return Bytes.of(Arrays.copyOfRange(bytes, HEADER_BYTES, DENSE_BYTES));
  }

  /** Whether a register has changed. */
  public boolean add(Bytes element) {
    long hash = hash(element.array());
    return raise((int) hash & REGISTERS - 1, Long.numberOfTrailingZeros(hash >>> INDEX_BITS | 1L << RANK_BITS) + 1);
  }

  public void addAll(HyperLogLog other) {
    bytes[ENCODING_AT] = other.bytes[ENCODING_AT] == DENSE ? DENSE : bytes[ENCODING_AT];
    for (int index = 0; index < REGISTERS; index++) {
      raise(index, other.register(index));
    }
  }

  private int register(int index) {
    int bit = index * REGISTER_BITS;
    int at = HEADER_BYTES + bit / Byte.SIZE;
    return (bytes[at] & 0xff | bytes[at + 1] << Byte.SIZE) >> bit % Byte.SIZE & REGISTER_MASK;
  }

  private boolean raise(int index, int rank) {
    int old = register(index);
    if (rank > old) {
      int bit = index * REGISTER_BITS;
      int flipped = (old ^ rank) << bit % Byte.SIZE;
      bytes[HEADER_BYTES + bit / Byte.SIZE] ^= (byte) flipped;
      bytes[HEADER_BYTES + bit / Byte.SIZE + 1] ^= (byte) (flipped >> Byte.SIZE);
    }
    return rank > old;
  }

  /** MurmurHash64A. */
  private static long hash(byte[] data) {
    long hash = SEED ^ data.length * MULTIPLIER;
    int at = 0;
    for (; at + Long.BYTES <= data.length; at += Long.BYTES) {
      long word = DumpPayload.unsigned(data, at, Long.BYTES) * MULTIPLIER;
      hash = (hash ^ (word ^ word >>> 47) * MULTIPLIER) * MULTIPLIER;
    }
    if (at < data.length) {
      hash = (hash ^ DumpPayload.unsigned(data, at, data.length - at)) * MULTIPLIER;
    }
    hash = (hash ^ hash >>> 47) * MULTIPLIER;
    return hash ^ hash >>> 47;
  }

  // ---- the estimate

  public long count() {
    var histogram = new int[REGISTER_MASK + 1];
    for (int index = 0; index < REGISTERS; index++) {
      histogram[register(index)]++;
    }
    double all = REGISTERS;
    double sum = all * tau((all - histogram[RANK_BITS + 1]) / all);
    for (int rank = RANK_BITS; rank > 0; rank--) {
      sum = (sum + histogram[rank]) / 2;
    }
    return Math.round(ALPHA * all * all / (sum + all * sigma(histogram[0] / all)));
  }

  /** The paper's correction for the share of registers that are 0. */
  private static double sigma(double share) {
    if (share == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double sum = share;
    double before = -1;
    for (double power = share * share, weight = 1; sum != before; power *= power, weight *= 2) {
      before = sum;
      sum += power * weight;
    }
    return sum;
  }

  /** The paper's correction for the share of registers that are not saturated. */
  private static double tau(double share) {
    if (share == 0 || share == 1) {
      return 0;
    }
    double sum = 1 - share;
    double before = -1;
    for (double root = Math.sqrt(share), weight = 0.5; sum != before; root = Math.sqrt(root), weight /= 2) {
      before = sum;
      sum -= (1 - root) * (1 - root) * weight;
    }
    return sum / 3;
  }
}
