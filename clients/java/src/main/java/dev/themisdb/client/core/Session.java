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
 * What a client has seen: up to which version of which shard. Threads share it.
 *
 * <p>Servers tell it with every answer ({@code Themis-Session: shard_001:347839217664000,...}), the
 * client keeps the greatest version of each shard, and sends it with reads that a lagging replica
 * may answer. That replica then waits until it has what the client has seen: its own writes
 * (read-your-writes), and nothing older than what it read before (monotonic reads), whichever
 * replica answers.
 *
 * <p>A token of many shards is folded: it lists the newest, and {@code _floor}, a version that
 * every shard must have reached.
 */
final class Session {

  /** Where servers and clients tell each other of it. */
  static final String HEADER = "Themis-Session";

  /** What fits into a header line, with its name and room to spare. */
  private static final int BYTES_MAX = 8000;

  private static final String EPOCH = "_epoch";
  private static final String FLOOR = "_floor";
  private static final int FOLDED_SHARDS = 64;
  private static final int SHARDS_MAX = 4096;
  private static final long VERSION_MAX = (1L << 53) - 1;
  // Goes with every floor. Release 0.4 ignores the floor, but reads strongly for an epoch that it
  // does not have.
  private static final String FLOOR_GUARD = EPOCH + ":" + VERSION_MAX;
  private static final Pattern ENTRY =
      Pattern.compile("[ \t]*([A-Za-z0-9_][A-Za-z0-9_.-]{0,62}):([1-9][0-9]{0,15})[ \t]*");
  private static final int SHOWN_CHARS = 80;

  private record Seen(String shardId, long version) {}

  // In the order of shard ids, which are ASCII. Replaced as a whole when the client begins anew.
  private volatile ConcurrentSkipListMap<String, Long> seen = new ConcurrentSkipListMap<>();
  // The length of all entries with their commas, and the token until it changes.
  private int bytes;
  private @Nullable String whole = "";

  /** Merges what an answer says; entries of another form are passed over. */
  void note(String text) {
    for (String part : text.split(",", -1)) {
      Seen entry = entry(part);
      // Looked at without the lock first: mostly there is nothing new in it.
      if (entry != null && entry.version > seen.getOrDefault(entry.shardId, 0L)) {
        raise(entry.shardId, entry.version);
      }
    }
  }

  /**
   * Merges a token as {@link #token} gives it; throws ConfigurationException, and merges nothing,
   * if it is none.
   */
  void merge(String token) {
    if (token.isEmpty()) {
      return;
    }
    List<Seen> entries = new ArrayList<>();
    for (String part : token.split(",", -1)) {
      Seen entry = entry(part);
      if (entry == null) {
        String shown = part.substring(0, Math.min(part.length(), SHOWN_CHARS));
        throw new ConfigurationException(
            "a session token is shard_id:version, separated by commas; not '" + shown + "'");
      }
      entries.add(entry);
    }
    List<Seen> epochs = entries.stream().filter(entry -> entry.shardId.equals(EPOCH)).toList();
    if (epochs.equals(List.of(new Seen(EPOCH, VERSION_MAX)))) {
      // In a token of release 0.4 the guard has replaced the real epoch. Only strong reads are
      // safe then.
      raise(EPOCH, VERSION_MAX - 1);
    }
    entries.forEach(entry -> raise(entry.shardId, entry.version));
  }

  /** Begins anew. */
  synchronized void forget() {
    seen = new ConcurrentSkipListMap<>();
    bytes = 0;
    whole = "";
  }

  /** The session token, folded if it would not fit into a header; empty if nothing was seen. */
  synchronized String token() {
    String text = whole();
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

  /** What a read of any shards needs; null if that does not fit into a header. */
  synchronized @Nullable String whole() {
    if (whole == null && bytes - 1 <= BYTES_MAX) {
      whole = renderAll(seen);
    }
    return whole;
  }

  /** What a read of one shard needs: its version, the floor, and the epoch in case of a move. */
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
      whole = null;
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

  private static @Nullable Seen entry(String text) {
    Matcher found = ENTRY.matcher(text);
    if (!found.matches()) {
      return null;
    }
    long version = Long.parseLong(found.group(2));
    return version <= VERSION_MAX ? new Seen(found.group(1), version) : null;
  }
}
