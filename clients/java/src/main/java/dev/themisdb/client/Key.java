package dev.themisdb.client;

import dev.themisdb.client.core.Uuids;
import dev.themisdb.client.errors.InvalidNameException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.text.Normalizer;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What an entity is called within its collection: a name of your own, such as {@code alice}, or a
 * uuid.
 *
 * <p>A name stands for a uuid that every SDK and the server compute alike, so whoever knows the
 * name knows the URN: version 5 (RFC 9562) in a namespace of ThemisDB's, of the JSON array that has
 * the name as its one string.
 */
public final class Key {

  /** How long a name may be, in bytes of UTF-8. */
  public static final int NAME_BYTES_MAX = 254;

  private static final UUID NAMESPACE = UUID.fromString("e58623f6-ef55-5617-8b3c-41fc1b746e35");
  private static final Pattern UUID_TEXT =
      Pattern.compile(
          "[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}");
  private static final Pattern ALMOST_A_UUID = Pattern.compile("[0-9a-fA-F-]{34,38}");
  private static final UUID NIL = new UUID(0, 0);
  private static final int SHOWN_CHARS = 64;
  // A character decomposes into at most four, so longer text is no name in any form.
  private static final int DECOMPOSED_CHARS_MAX = 4 * NAME_BYTES_MAX;

  private final String uuid;
  private final @Nullable String name;

  private Key(String uuid, @Nullable String name) {
    this.uuid = uuid;
    this.name = name;
  }

  /**
   * Reads a key: what looks like a uuid is one, everything else is a name. A name is normalised to
   * NFC, so that a macOS file name (NFD) and the same name typed are one key.
   *
   * @param text 1 to 254 bytes of UTF-8, without slashes and control characters, not {@code .} or
   *     {@code ..}; or a uuid, in any case
   * @return the key
   * @throws InvalidNameException when it can be neither
   */
  public static Key of(CharSequence text) {
    String given = text.toString();
    if (UUID_TEXT.matcher(given).matches()) {
      return of(UUID.fromString(given));
    }
    String name =
        given.length() > DECOMPOSED_CHARS_MAX
            ? given
            : Normalizer.normalize(given, Normalizer.Form.NFC);
    return new Key(uuidOf(name, checked(name)), name);
  }

  /**
   * A uuid as a key.
   *
   * @param uuid any but the nil UUID
   * @return the key
   * @throws InvalidNameException when it is the nil UUID
   */
  public static Key of(UUID uuid) {
    if (uuid.equals(NIL)) {
      throw new InvalidNameException("the nil UUID names nothing");
    }
    return new Key(uuid.toString(), null);
  }

  /**
   * Whether a text is a uuid, or was meant to be one.
   *
   * @param text any text
   * @return true for 34 to 38 hex digits and hyphens
   */
  public static boolean looksLikeUuid(String text) {
    return ALMOST_A_UUID.matcher(text).matches();
  }

  /**
   * What the URN of the entity ends with.
   *
   * @return 36 characters in lower case
   */
  public String uuid() {
    return uuid;
  }

  /**
   * The name, if it is one.
   *
   * @return in NFC; null for a uuid
   */
  public @Nullable String name() {
    return name;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Key key && toString().equals(key.toString());
  }

  @Override
  public int hashCode() {
    return uuid.hashCode();
  }

  /**
   * The key as text.
   *
   * @return the name, or the uuid
   */
  @Override
  public String toString() {
    return name == null ? uuid : name;
  }

  private static String uuidOf(String name, byte[] utf8) {
    boolean isPlain = name.indexOf('"') < 0 && name.indexOf('\\') < 0;
    byte[] text =
        isPlain
            ? utf8
            : name.replace("\\", "\\\\").replace("\"", "\\\"").getBytes(StandardCharsets.UTF_8);
    ByteBuffer json = ByteBuffer.allocate(text.length + 4);
    json.put((byte) '[').put((byte) '"').put(text).put((byte) '"').put((byte) ']');
    return Uuids.ofName(NAMESPACE, json.array()).toString();
  }

  /** A name in UTF-8; throws InvalidNameException, which says why, if the text can be none. */
  private static byte[] checked(String name) {
    if (name.isEmpty()) {
      throw new InvalidNameException("a name has at least one character");
    }
    byte[] utf8;
    try {
      var encoded = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(name));
      utf8 = new byte[encoded.remaining()];
      encoded.get(utf8);
    } catch (CharacterCodingException e) {
      throw refused(name, "it has half a character (a lone surrogate)");
    }
    if (utf8.length > NAME_BYTES_MAX) {
      String detail = "it has " + utf8.length + " bytes, and a name has at most " + NAME_BYTES_MAX;
      throw refused(name, detail);
    }
    if (name.indexOf('/') >= 0) {
      throw refused(name, "it has a slash");
    }
    if (name.equals(".") || name.equals("..")) {
      throw refused(name, "in a path it stands for a folder");
    }
    if (name.chars().anyMatch(Character::isISOControl)) {
      throw refused(name, "it has a control character");
    }
    if (looksLikeUuid(name)) {
      throw refused(name, "it looks like a uuid with a typing error");
    }
    return utf8;
  }

  private static InvalidNameException refused(String name, String why) {
    String shown = name.length() <= SHOWN_CHARS ? name : name.substring(0, SHOWN_CHARS) + "...";
    return new InvalidNameException("'" + shown + "' cannot be a name: " + why);
  }
}
