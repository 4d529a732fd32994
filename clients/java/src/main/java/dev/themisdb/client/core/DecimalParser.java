package dev.themisdb.client.core;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * Reads numbers with a fraction as doubles, as ever, but for those that would lose digits by it:
 * trees have them as decimals.
 */
final class DecimalParser extends JsonParserDelegate {

  // A double keeps any 15 digits; a number with a fraction has a point or an e beside them.
  private static final int CHARS_KEPT = 16;
  private static final double LARGE = 1e300;

  DecimalParser(JsonParser delegate) {
    super(delegate);
  }

  // Jackson asks this from 2.17 on, and getNumberType before.
  @Override
  public NumberTypeFP getNumberTypeFP() throws IOException {
    return fitsDouble() ? NumberTypeFP.DOUBLE64 : NumberTypeFP.BIG_DECIMAL;
  }

  @Override
  public NumberType getNumberType() throws IOException {
    if (!hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
      return super.getNumberType();
    }
    return fitsDouble() ? NumberType.DOUBLE : NumberType.BIG_DECIMAL;
  }

  // Some versions derive the decimal from the double, once that has been asked for.
  @Override
  public BigDecimal getDecimalValue() throws IOException {
    return hasToken(JsonToken.VALUE_NUMBER_FLOAT)
        ? new BigDecimal(getText())
        : super.getDecimalValue();
  }

  private boolean fitsDouble() throws IOException {
    double value = getDoubleValue();
    return isShort(Math.abs(value)) || isExact(getText(), value);
  }

  /** Whether it is certainly exact: this is so of most numbers, and soon found. */
  private boolean isShort(double size) throws IOException {
    int length = getTextLength();
    return length <= CHARS_KEPT
        && getTextCharacters()[getTextOffset() + length - 1] != '0'
        && size < LARGE
        && size > 1 / LARGE;
  }

  /** Whether a double says all that its text did, zeros at the end included: 1.10 is a price. */
  private static boolean isExact(String text, double value) {
    String shortest = Double.toString(value);
    if (shortest.equals(text)) {
      return true;
    }
    if (!Double.isFinite(value)) {
      return false;
    }
    BigDecimal meant = new BigDecimal(text);
    BigDecimal kept = new BigDecimal(shortest);
    return meant.compareTo(kept) == 0 && meant.scale() <= Math.max(kept.scale(), 1);
  }
}
