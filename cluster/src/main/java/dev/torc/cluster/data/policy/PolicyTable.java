package dev.torc.cluster.data.policy;

import dev.torc.cluster.data.ring.NodeId;
import dev.torc.protocol.Bytes;
import dev.torc.protocol.command.option.EventClasses;
import dev.torc.protocol.command.option.Level;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The policies of all prefixes. For each attribute, the longest prefix of a key that sets it decides.
 *
 * <p>
 * Two tables are merged by keeping the later entry of each prefix. So the tables of all nodes become equal in whatever
 * order changes arrive. A removal is an entry as well, because another node's table would otherwise bring the policy
 * back. It stays until it is {@link #REMOVED_KEPT_MILLIS} old and a new prefix needs its room.
 *
 * <p>
 * A table has at most {@link #MAX_ENTRIES}. A node refuses a change that would exceed this. If several nodes add
 * entries at once, all tables keep the first ones in the order of their prefixes.
 *
 * <p>
 * A lookup is one binary search without allocation. It finds the last prefix that does not sort after the key. Each
 * prefix has a link to its own longest prefix, and the policy that results from all of them.
 */
public final class PolicyTable {
  public static final int MAX_ENTRIES = 1_000;
  public static final long REMOVED_KEPT_MILLIS = 7L * 24 * 3600 * 1000;
  public static final PolicyTable EMPTY = new PolicyTable(List.of());

  private static final NodeId NO_NODE = new NodeId(0);
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  private final List<PolicyEntry> entries;
  private final long digest;
  private final long configuredDigest;
  /** The prefixes whose policy sets something, ascending. */
  private final byte[][] prefixes;
  /** For each prefix, the place of its own longest prefix, or -1. */
  private final int[] shorter;
  /** For each prefix, its policy over the policies of its own prefixes. */
  private final Policy[] effective;
  private final EventClasses events;
  private final List<Level> levels;
  private final boolean isAuto;

  /** @param entries sorted by prefix, without duplicates */
  private PolicyTable(List<PolicyEntry> entries) {
    this.entries = entries;
    this.digest = digest(entries);
    this.configuredDigest = digest(configuredEntries());
    var said = said();
    prefixes = new byte[said.size()][];
    shorter = new int[said.size()];
    effective = new Policy[said.size()];
    for (int i = 0; i < prefixes.length; i++) {
      prefixes[i] = said.get(i).prefix().array();
      shorter[i] = longestPrefix(i - 1, prefixes[i]);
      effective[i] = said.get(i).policy().orElseThrow().over(shorter[i] < 0 ? Policy.NONE : effective[shorter[i]]);
    }
    events = at(Bytes.EMPTY).flatMap(Policy::events).orElse(EventClasses.NONE);
    levels = Stream.of(effective).flatMap(it -> Stream.concat(it.read().stream(), it.write().stream())).distinct()
        .toList();
    isAuto = Stream.of(effective).allMatch(Policy::isAuto);
  }

  /** Whether the policy of each key {@linkplain Policy#isAuto is auto}. */
  public boolean isAuto() { return isAuto; }

  public static PolicyTable of(Collection<PolicyEntry> entries) {
    return EMPTY.merge(entries);
  }

  /** The configured policies. Their stamp is lower than that of any change at run time. */
  public static PolicyTable configured(SortedMap<Bytes, Policy> policies) {
    return of(policies.entrySet().stream()
        .map(said -> new PolicyEntry(said.getKey(), Optional.of(said.getValue()), 0, NO_NODE)).toList());
  }

  /** The later entry of each prefix. Returns this table if nothing changes. */
  public PolicyTable merge(PolicyTable other) {
    return merge(other.entries);
  }

  public PolicyTable merge(Collection<PolicyEntry> others) {
    return merge(others, 0);
  }

  /** If there are too many entries, the oldest removals make room, as far as they have been kept long enough. */
  public PolicyTable merge(Collection<PolicyEntry> others, long wallMillis) {
    var merged = united(others);
    merged.values().stream().filter(entry -> entry.isForgotten(wallMillis))
        .sorted(Comparator.comparingLong(PolicyEntry::hlc)).limit(Math.max(0, merged.size() - MAX_ENTRIES)).toList()
        .forEach(entry -> merged.remove(entry.prefix()));
    while (merged.size() > MAX_ENTRIES) {
      merged.pollLastEntry();
    }
    return withEntries(merged.values());
  }

  /** Both tables together, without the limit on entries. */
  PolicyTable over(PolicyTable below) {
    return withEntries(united(below.entries).values());
  }

  /** This table after a change of the prefix, to check the consequences of the change. */
  public PolicyTable with(Bytes prefix, Optional<Policy> policy) {
    var entries = united(List.of());
    entries.put(prefix, new PolicyEntry(prefix, policy, 0, NO_NODE));
    return withEntries(entries.values());
  }

  /** Without removals that have been kept long enough. Returns this table if there are none. */
  public PolicyTable forget(long wallMillis) {
    return withEntries(entries.stream().filter(entry -> !entry.isForgotten(wallMillis)).toList());
  }

  private TreeMap<Bytes, PolicyEntry> united(Collection<PolicyEntry> others) {
    var united = new TreeMap<Bytes, PolicyEntry>();
    entries.forEach(entry -> united.put(entry.prefix(), entry));
    others.forEach(entry -> united.merge(entry.prefix(), entry, (a, b) -> b.supersedes(a) ? b : a));
    return united;
  }

  private PolicyTable withEntries(Collection<PolicyEntry> newEntries) {
    var list = List.copyOf(newEntries);
    return list.equals(entries) ? this : new PolicyTable(list);
  }

  /** The policy of the key. The cluster's defaults apply to its empty attributes. */
  public Policy resolve(Bytes key) {
    return effective.length == 0 ? Policy.NONE : longest(key.array());
  }

  private Policy longest(byte[] key) {
    int found = Arrays.binarySearch(prefixes, key, Arrays::compareUnsigned);
    int place = longestPrefix(found < 0 ? -found - 2 : found, key);
    return place < 0 ? Policy.NONE : effective[place];
  }

  /** @param place of the last prefix that does not sort after the key */
  private int longestPrefix(int place, byte[] key) {
    int candidate = place;
    while (candidate >= 0 && !begins(prefixes[candidate], key)) {
      candidate = shorter[candidate];
    }
    return candidate;
  }

  private static boolean begins(byte[] prefix, byte[] key) {
    return prefix.length <= key.length && Arrays.equals(prefix, 0, prefix.length, key, 0, prefix.length);
  }

  /** The levels that any policy sets, each once. */
  public List<Level> levels() {
    return levels;
  }

  /** Which notifications about keys clients can get. */
  public EventClasses events() {
    return events;
  }

  /** The policy of exactly this prefix; empty if there is none. */
  public Optional<Policy> at(Bytes prefix) {
    return said().stream().filter(entry -> entry.prefix().equals(prefix)).findFirst().flatMap(PolicyEntry::policy);
  }

  /** Sorted by prefix, with removals. */
  public List<PolicyEntry> entries() {
    return entries;
  }

  /** The entries that were set at run time. A configured policy has no time, and holds only at its node. */
  public List<PolicyEntry> changes() {
    return entries.stream().filter(entry -> entry.hlc() > 0).toList();
  }

  /** The entries that are no {@link #changes}. They must be equal on all nodes. */
  public List<PolicyEntry> configuredEntries() {
    return entries.stream().filter(entry -> entry.hlc() == 0).toList();
  }

  public long configuredDigest() {
    return configuredDigest;
  }

  /** Sorted by prefix, only entries whose policy sets something. */
  public List<PolicyEntry> said() {
    return entries.stream().filter(entry -> entry.policy().isPresent() && !entry.policy().get().isEmpty()).toList();
  }

  public boolean knows(Bytes prefix) {
    return entries.stream().anyMatch(entry -> entry.prefix().equals(prefix));
  }

  /** Whether the table can take an entry of this prefix. */
  public boolean hasRoomFor(Bytes prefix) {
    return entries.size() < MAX_ENTRIES || knows(prefix);
  }

  /** The highest stamp; 0 if the table is empty. */
  public long lastHlc() {
    return entries.stream().mapToLong(PolicyEntry::hlc).max().orElse(0);
  }

  /** Equal tables have equal digests. Different tables have different ones, except with negligible probability. */
  public long digest() {
    return digest;
  }

  /** FNV-1a over all fields of all entries. */
  private static long digest(List<PolicyEntry> entries) {
    long digest = FNV_OFFSET;
    for (PolicyEntry entry : entries) {
      digest = digest(digest, entry.prefix().array());
      digest = digest(digest, entry.hlc());
      digest = digest(digest, entry.node().value());
      digest = digest(digest, Bytes.of(entry.text()).array());
    }
    return digest;
  }

  private static long digest(long before, byte[] bytes) {
    long digest = digest(before, bytes.length);
    for (byte b : bytes) {
      digest = (digest ^ b & 0xff) * FNV_PRIME;
    }
    return digest;
  }

  private static long digest(long before, long value) {
    long digest = before;
    for (int shift = 0; shift < 64; shift += 8) {
      digest = (digest ^ value >>> shift & 0xff) * FNV_PRIME;
    }
    return digest;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof PolicyTable that && entries.equals(that.entries);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(digest);
  }

  @Override
  public String toString() {
    return entries.toString();
  }
}
