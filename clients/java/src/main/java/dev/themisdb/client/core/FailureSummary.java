package dev.themisdb.client.core;

import dev.themisdb.client.BatchFailure;
import dev.themisdb.client.errors.CallException;
import dev.themisdb.client.errors.ClientClosedException;
import dev.themisdb.client.errors.ThemisException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Summarizes the errors of failed items in one line. */
public final class FailureSummary {

  private static final int SHOWN = 3;

  private FailureSummary() {}

  /**
   * The first reasons, each with the key of its item.
   *
   * @param failures the first failures
   * @param total the total number of failures
   * @return the text
   */
  public static String of(List<BatchFailure> failures, long total) {
    String summary =
        failures.stream()
            .limit(SHOWN)
            .map(failure -> failure.key() + ": " + reason(failure.error()))
            .collect(Collectors.joining("; "));
    long more = total - Math.min(SHOWN, failures.size());
    return more > 0 ? summary + "; and " + count(more) + " more" : summary;
  }

  /**
   * Formats a count.
   *
   * @param number the number
   * @return the number with thousands separators
   */
  public static String count(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }

  /**
   * Whether a write may have been applied although it has failed.
   *
   * @param error its error, or null
   * @return true if its outcome is unknown
   */
  public static boolean isInDoubt(@Nullable ThemisException error) {
    return (error instanceof CallException failed && failed.outcomeUnknown())
        || (error instanceof ClientClosedException closed && closed.outcomeUnknown());
  }

  private static @Nullable String reason(ThemisException error) {
    return error instanceof CallException failed ? failed.reason() : error.getMessage();
  }
}
