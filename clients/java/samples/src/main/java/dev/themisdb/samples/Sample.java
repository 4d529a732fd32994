package dev.themisdb.samples;


/** Configuration and assertions shared by the samples. */
final class Sample {

  private Sample() {}

  /** One node, or several between commas, and the namespace. */
  static String url() {
    String given = System.getenv("THEMIS_ENDPOINT");
    return (given == null ? "http://127.0.0.1:8080" : given) + "/samples";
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
