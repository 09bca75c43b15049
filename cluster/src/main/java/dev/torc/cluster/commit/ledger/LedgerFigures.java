package dev.torc.cluster.commit.ledger;

/**
 * What a ledger holds, and what it has done since it was loaded.
 *
 * @param bytes an estimate of the memory of the entries
 * @param differences how often a key had another state here than an executor had read
 * @param batches that have locked keys here and have ended. The following figures are sums over them
 */
public record LedgerFigures(long entries, long bytes, long differences, long batches, long requests, long batchBytes,
    long lockMillis) {

  public static final LedgerFigures NONE = new LedgerFigures(0, 0, 0, 0, 0, 0, 0);
}
