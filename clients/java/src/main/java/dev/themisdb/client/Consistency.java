package dev.themisdb.client;

import dev.themisdb.client.errors.ConfigurationException;
import java.util.Locale;

/** How fresh a read must be. */
public enum Consistency {
  /** Sees every write that was acknowledged before; the default. */
  STRONG,
  /** At most {@code maxLag} behind; any replica that is may answer. */
  BOUNDED,
  /** Whatever the replica that answers has. */
  EVENTUAL,
  /** Like {@link #STRONG}, and all shards are read in one state. */
  SNAPSHOT;

  /**
   * Reads the word that the API has for it.
   *
   * @param word {@code strong}, {@code bounded}, {@code eventual} or {@code snapshot}
   * @return the level
   * @throws ConfigurationException when it is none of them
   */
  public static Consistency of(String word) {
    for (Consistency each : values()) {
      if (each.wire().equals(word)) {
        return each;
      }
    }
    throw new ConfigurationException(
        "consistency is strong, bounded, eventual or snapshot, not '" + word + "'");
  }

  /**
   * The word that the API has for it.
   *
   * @return the name in lower case
   */
  public String wire() {
    return name().toLowerCase(Locale.ROOT);
  }
}
