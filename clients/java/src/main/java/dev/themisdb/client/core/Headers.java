package dev.themisdb.client.core;

import dev.themisdb.client.CallOptions;
import dev.themisdb.client.WriteOptions;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Names and values of headers that several operations send. */
final class Headers {

  static final String CONTENT_TYPE = "Content-Type";
  static final String IDEMPOTENCY_KEY = "Idempotency-Key";
  static final String JSON = "application/json";

  private Headers() {}

  /** Decodes a percent-encoded value; null if it is absent or malformed. */
  static @Nullable String decoded(@Nullable String value) {
    try {
      // URLDecoder uses form encoding, in which a plus is a space.
      return value == null
          ? null
          : URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Adds the caller's idempotency key or a generated one, unless disabled. */
  static void addKey(Core core, Map<String, String> headers, WriteOptions options) {
    addKey(core, headers, options.idempotencyKey(), options.withoutKey());
  }

  /** Adds the caller's idempotency key or a generated one, unless disabled. */
  static void addKey(Core core, Map<String, String> headers, CallOptions options) {
    addKey(core, headers, options.idempotencyKey(), options.withoutKey());
  }

  static void addKey(Core core, Map<String, String> headers, @Nullable String key, boolean none) {
    if (key != null) {
      headers.put(IDEMPOTENCY_KEY, key);
    } else if (!none && core.options.idempotencyKeys()) {
      // The prefix tells the server that the key is needed only for the retries of one call.
      headers.put(IDEMPOTENCY_KEY, "7e315db0" + Core.newId().substring(8));
    }
  }
}
