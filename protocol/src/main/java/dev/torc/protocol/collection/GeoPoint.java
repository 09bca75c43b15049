package dev.torc.protocol.collection;

/**
 * A place on Earth, in degrees. Its score in a sorted set is a geohash: the bits of its row and its column in a grid,
 * in turns. So the points of a cell have adjacent scores. The grid is that of Redis.
 */
public record GeoPoint(double longitude, double latitude) {
  /** The bits of a row or a column in a score. */
  public static final int BITS = 26;
  public static final double MOST_LONGITUDE = 180;
  /** The grid ends where the square Mercator map ends. */
  public static final double MOST_LATITUDE = 85.05112878;
  private static final double POLE = 90;
  private static final String DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
  private static final int DIGIT_BITS = 5;

  /** The centre of the cell with this score. */
  public static GeoPoint ofScore(double score) {
    long hash = unsigned(score);
    return new GeoPoint(centre(everyOtherBit(hash >>> 1), MOST_LONGITUDE), centre(everyOtherBit(hash), MOST_LATITUDE));
  }

  /** ZADD can give a member any score. Redis casts it to {@code uint64_t}; this is the result on x64. */
  private static long unsigned(double score) {
    if (score >= 0x1p64) {
      return 0;
    }
    return score < 0x1p63 ? (long) score : (long) (score - 0x1p64);
  }

  public boolean isOnMap() { return Math.abs(longitude) <= MOST_LONGITUDE && Math.abs(latitude) <= MOST_LATITUDE; }

  public long score() {
    return hash(cell(longitude, MOST_LONGITUDE, BITS), cell(latitude, MOST_LATITUDE, BITS));
  }

  /** The standard geohash, whose grid reaches the poles. It has 11 digits, of which the last one is 0. */
  public String geohash() {
    long hash = hash(cell(longitude, MOST_LONGITUDE, BITS), cell(latitude, POLE, BITS));
    var text = new StringBuilder();
    for (int shift = 2 * BITS - DIGIT_BITS; shift >= 0; shift -= DIGIT_BITS) {
      text.append(DIGITS.charAt((int) (hash >> shift) & DIGITS.length() - 1));
    }
    return text.append('0').toString();
  }

  // ---- one axis of a grid, which reaches from -most to most degrees

  public static long cell(double degrees, double most, int bits) {
    return (long) ((degrees + most) / (2 * most) * (1L << bits));
  }

  /** Where a cell begins. */
  public static double edge(long cell, double most, int bits) {
    return -most + (double) cell / (1L << bits) * (2 * most);
  }

  private static double centre(long cell, double most) {
    return Math.clamp((edge(cell, most, BITS) + edge(cell + 1, most, BITS)) / 2, -most, most);
  }

  public static long hash(long column, long row) {
    return Long.expand(column, 0xaaaa_aaaa_aaaa_aaaaL) | Long.expand(row, 0x5555_5555_5555_5555L);
  }

  private static long everyOtherBit(long hash) {
    return Long.compress(hash, 0x5555_5555_5555_5555L);
  }
}
