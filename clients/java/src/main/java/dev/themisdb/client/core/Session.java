package dev.themisdb.client.core;

import dev.themisdb.client.errors.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The highest version that the client has seen on each shard. Thread-safe.
 *
 * <p>Every response reports versions ({@code Themis-Session: shard_001:347839217664000,...}), and
 * replica reads send them back. The replica waits until it has caught up, which provides
 * read-your-writes and monotonic reads.
 *
 * <p>A token of many shards is folded: it lists the newest, and {@code _floor}, a version that
 * every shard must have reached.
 */
final class Session {

  /** The request and response header. */
  static final String HEADER = "Themis-Session";

  /** The largest value that safely fits in a header line. */
  private static final int BYTES_MAX = 8000;

  private static final String EPOCH = "_epoch";
  private static final String FLOOR = "_floor";
  private static final int FOLDED_SHARDS = 64;
  private static final int SHARDS_MAX = 4096;
  private static final long VERSION_MAX = (1L << 53) - 1;
  // The format of a folded token has this unreachable epoch beside every floor.
  private static final String FLOOR_GUARD = EPOCH + ":" + VERSION_MAX;
  private static final Pattern ENTRY =
      Pattern.compile("[ \t]*([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})[ \t]*");
  private static final int SHOWN_CHARS = 80;

  private record ShardVersion(String shardId, long version) {}

  // Sorted by shard ID, and replaced when the session is reset.
  private volatile ConcurrentSkipListMap<String, Long> seen = new ConcurrentSkipListMap<>();
  // The encoded length of all entries, including separators.
  private int bytes;
  private @Nullable String fullHeader = "";

  /** Merges a response header, ignoring malformed entries. */
  void update(String text) {
    for (String part : text.split(",", -1)) {
      ShardVersion entry = entry(part);
      // Check without the lock first, since most entries are not new.
      if (entry != null && entry.version > seen.getOrDefault(entry.shardId, 0L)) {
        raise(entry.shardId, entry.version);
      }
    }
  }

  /**
   * Merges a {@link #token}. A malformed token throws ConfigurationException and changes nothing.
   */
  void merge(String token) {
    if (token.isEmpty()) {
      return;
    }
    List<ShardVersion> entries = new ArrayList<>();
    for (String part : token.split(",", -1)) {
      ShardVersion entry = entry(part);
      if (entry == null) {
        String shown = part.substring(0, Math.min(part.length(), SHOWN_CHARS));
        throw new ConfigurationException(
            "a session token must be comma-separated shard_id:version pairs, got '" + shown + "'");
      }
      entries.add(entry);
    }
    List<ShardVersion> epochs =
        entries.stream().filter(entry -> entry.shardId.equals(EPOCH)).toList();
    if (epochs.equals(List.of(new ShardVersion(EPOCH, VERSION_MAX)))) {
      // The guard has replaced the real epoch. Only strong reads are safe then.
      raise(EPOCH, VERSION_MAX - 1);
    }
    entries.forEach(entry -> raise(entry.shardId, entry.version));
  }

  /** Resets the session. */
  synchronized void forget() {
    seen = new ConcurrentSkipListMap<>();
    bytes = 0;
    fullHeader = "";
  }

  /** The session token, folded if it would not fit into a header; empty if nothing was seen. */
  synchronized String token() {
    String text = fullHeader();
    if (text != null) {
      return text;
    }
    Map<String, Long> kept = new TreeMap<>(seen);
    kept.putIfAbsent(EPOCH, 1L);
    seen.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(EPOCH) && !entry.getKey().equals(FLOOR))
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .skip(FOLDED_SHARDS)
        .forEach(
            entry -> {
              kept.remove(entry.getKey());
              kept.merge(FLOOR, entry.getValue(), Math::max);
            });
    return renderAll(kept);
  }

  /** The header for a multi-shard read, or null if it is too large. */
  synchronized @Nullable String fullHeader() {
    if (fullHeader == null && bytes - 1 <= BYTES_MAX) {
      fullHeader = renderAll(seen);
    }
    return fullHeader;
  }

  /**
   * The header for a single-shard read: its version, the floor, and the epoch in case of a move.
   */
  String entryOf(String shardId) {
    StringJoiner text = new StringJoiner(",");
    for (String name : List.of(EPOCH, FLOOR, shardId)) {
      Long version = seen.get(name);
      if (version != null) {
        text.add(render(name, version));
      }
    }
    return text.toString();
  }

  private synchronized void raise(String shardId, long version) {
    boolean isEpoch = shardId.equals(EPOCH);
    if (isEpoch && version == VERSION_MAX) {
      // The floor's guard must not hide the real epoch; nodes expect one beside it.
      raise(EPOCH, 1);
      return;
    }
    boolean hasRoom = isEpoch || seen.containsKey(shardId) || seen.size() < SHARDS_MAX;
    String name = hasRoom ? shardId : FLOOR;
    Long known = seen.get(name);
    if (known == null || version > known) {
      seen.put(name, version);
      bytes += render(name, version).length() + (known == null ? 1 : -render(name, known).length());
      fullHeader = null;
    }
  }

  private static String render(String name, long version) {
    return (name.equals(FLOOR) ? FLOOR_GUARD + "," : "") + name + ":" + version;
  }

  private static String renderAll(Map<String, Long> versions) {
    StringJoiner text = new StringJoiner(",");
    versions.forEach((name, version) -> text.add(render(name, version)));
    return text.toString();
  }

  private static @Nullable ShardVersion entry(String text) {
    Matcher found = ENTRY.matcher(text);
    if (!found.matches()) {
      return null;
    }
    long version = Long.parseLong(found.group(2));
    return version <= VERSION_MAX ? new ShardVersion(found.group(1), version) : null;
  }
}
