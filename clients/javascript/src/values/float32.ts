/** Gives single-precision numbers their shortest text: as a double, the float32 0.1 is 0.10000000149011612. */

/** Those that are exact as doubles. */
const POWERS_OF_TEN = Array.from({ length: 23 }, (_, power) => Number(`1e${String(power)}`));
const NORMAL_MIN = 2 ** -126;
const DIGITS_MAX = 9;
/** Fewer are these with trailing zeros, except for subnormal numbers. */
const DIGITS_MIN = 6;

function shorten(value: number): number {
  const magnitude = Math.abs(value);
  const exponent = Math.floor(Math.log10(magnitude));
  for (let digits = magnitude < NORMAL_MIN ? 1 : DIGITS_MIN; digits <= DIGITS_MAX; digits++) {
    const scale = POWERS_OF_TEN[digits - 1 - exponent];
    // The arithmetic is several times as fast as the text.
    const rounded = scale === undefined ? Number(value.toPrecision(digits)) : Math.round(value * scale) / scale;
    if (Math.fround(rounded) === value) {
      return rounded;
    }
  }
  return value;
}

/** A Float32Array as the doubles of the shortest decimals that read back as its numbers; anything else as it is. */
export function shortened<T>(list: T): T | number[] {
  const isSingle = Object.prototype.toString.call(list) === "[object Float32Array]";
  return isSingle ? Array.from(list as Float32Array, shorten) : list;
}
