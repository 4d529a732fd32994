package dev.themisdb.samples;

import java.util.List;

/** Configuration and assertions shared by the samples. */
final class Sample {

  private Sample() {}

  static String endpoint() {
    String given = System.getenv("THEMIS_ENDPOINT");
    return given == null ? "http://127.0.0.1:8080" : given;
  }

  /** Splits the endpoint setting at commas. */
  static List<String> endpoints() {
    return List.of(endpoint().split(","));
  }

  /** The duration of long-running samples. */
  static int seconds() {
    String given = System.getenv("SECONDS");
    return given == null ? 2 : Integer.parseInt(given);
  }

  static void check(boolean holds) {
    if (!holds) {
      throw new AssertionError("sample check failed");
    }
  }
}
