package dev.themisdb.client.core;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Shortens characters beyond U+FFFF, which Jackson writes as two escapes, from twelve bytes to
 * four. Jackson's own option for that is missing before 2.18, and corrupts text in 2.18.0 and
 * 2.18.1.
 */
final class SurrogatePairs {

  private static final int ESCAPE_BYTES = 6;

  private SurrogatePairs() {}

  /** The same JSON with each escaped pair as UTF-8. The argument is overwritten. */
  static byte[] unescape(byte[] json) {
    int from = 0;
    while (from < json.length && json[from] != '\\') {
      from++;
    }
    int to = from;
    while (from < json.length) {
      char high = escaped(json, from);
      char low = Character.isHighSurrogate(high) ? escaped(json, from + ESCAPE_BYTES) : 0;
      if (Character.isLowSurrogate(low)) {
        for (byte part : new String(new char[] {high, low}).getBytes(StandardCharsets.UTF_8)) {
          json[to++] = part;
        }
        from += 2 * ESCAPE_BYTES;
      } else {
        // An escaped backslash must not be taken for the start of the next escape.
        if (json[from] == '\\' && from + 1 < json.length) {
          json[to++] = json[from++];
        }
        json[to++] = json[from++];
      }
    }
    return to == json.length ? json : Arrays.copyOf(json, to);
  }

  /** The code unit of the hexadecimal escape at a position; 0 if there is none. */
  private static char escaped(byte[] json, int at) {
    if (at + ESCAPE_BYTES > json.length || json[at] != '\\' || json[at + 1] != 'u') {
      return 0;
    }
    int unit = 0;
    for (int i = at + 2; i < at + ESCAPE_BYTES; i++) {
      unit = (unit << 4) | Character.digit(json[i], 16);
    }
    return unit < 0 ? 0 : (char) unit;
  }
}
