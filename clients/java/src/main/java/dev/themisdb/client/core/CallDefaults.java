package dev.themisdb.client.core;

import dev.themisdb.client.Consistency;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options that a view of a client may change. Null keeps the client's value.
 *
 * @param namespace the namespace
 * @param timeout the time limit of a call
 * @param consistency the consistency of reads
 * @param maxLag the lag that bounded reads accept
 */
public record CallDefaults(
    @Nullable String namespace,
    @Nullable Duration timeout,
    @Nullable Consistency consistency,
    @Nullable Duration maxLag) {

  /** Changes only the namespace. */
  public static CallDefaults ofNamespace(String namespace) {
    return new CallDefaults(namespace, null, null, null);
  }
}
