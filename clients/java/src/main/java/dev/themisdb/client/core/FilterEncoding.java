package dev.themisdb.client.core;

import dev.themisdb.client.errors.ConfigurationException;
import dev.themisdb.client.generated.ArrayMatching;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts filters to their form in a request. */
public final class FilterEncoding {

  /** The member of a filter that holds its own {@link ArrayMatching}. It is sent beside it. */
  public static final String MATCHING = "$arrayMatching";

  private static final List<Integer> FLAGS =
      List.of(Pattern.CASE_INSENSITIVE, Pattern.MULTILINE, Pattern.DOTALL, Pattern.COMMENTS);
  private static final String FLAG_NAMES = "imsx";

  private FilterEncoding() {}

  /** Returns a filter or the operands of a pull, with {@code $regex} in place of each pattern. */
  static Map<?, ?> conditions(Map<?, ?> filter) {
    Map<?, ?> converted = members(filter);
    converted.remove(MATCHING);
    return converted;
  }

  /**
   * Returns the {@code array_matching} of a filter. It is always sent, because the nodes of release
   * 0.7, which serve during an upgrade, have another default.
   */
  static String matching(Map<?, ?> filter) {
    Object own = filter.get(MATCHING);
    if (own != null && !(own instanceof ArrayMatching)) {
      throw new ConfigurationException(MATCHING + " must be set by Filters.matching, got " + own);
    }
    return (own == null ? ArrayMatching.ELEMENTS : (ArrayMatching) own).wire();
  }

  private static Map<?, ?> members(Map<?, ?> map) {
    Map<Object, @Nullable Object> converted = new LinkedHashMap<>();
    map.forEach((name, member) -> converted.put(name, withPatterns(member)));
    return converted;
  }

  private static @Nullable Object withPatterns(@Nullable Object value) {
    if (value instanceof Object[] elements) {
      return withPatterns(Arrays.asList(elements));
    }
    if (value instanceof Collection<?> elements) {
      return elements.stream().map(FilterEncoding::withPatterns).toList();
    }
    if (value instanceof Map<?, ?> map) {
      return members(map);
    }
    return value instanceof Pattern pattern ? regex(pattern) : value;
  }

  private static Map<String, String> regex(Pattern pattern) {
    String source = pattern.pattern();
    if ((pattern.flags() & (Pattern.CANON_EQ | Pattern.LITERAL)) != 0) {
      throw new ConfigurationException(
          "a pattern in a filter cannot have CANON_EQ or LITERAL; use Pattern.quote for '"
              + source
              + "'");
    }
    // flags() includes the inline flags at the end of a pattern, which need not hold at its start.
    int inline =
        source.contains("(?")
            ? Pattern.compile(source, pattern.flags() & Pattern.COMMENTS).flags()
                & ~Pattern.COMMENTS
            : 0;
    StringBuilder options = new StringBuilder();
    for (int at = 0; at < FLAGS.size(); at++) {
      if ((pattern.flags() & ~inline & FLAGS.get(at)) != 0) {
        options.append(FLAG_NAMES.charAt(at));
      }
    }
    // A sorted map, so that a repeated request has the same bytes.
    return new TreeMap<>(Map.of("$regex", source, "$options", options.toString()));
  }
}
