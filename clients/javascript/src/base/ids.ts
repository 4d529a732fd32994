/** Random request ids, idempotency keys and UUIDs. */

const ID_BYTES = 16;
const pool = new Uint8Array(ID_BYTES * 256);
const poolWords = new Uint32Array(pool.buffer);
let taken = pool.length;

/** Reserves 16 random bytes of the pool, and returns their offset. */
function takeRandom(): number {
  if (taken === pool.length) {
    // Fetch random bytes in bulk, since each call is slow. Unlike randomUUID, this works on pages without TLS.
    crypto.getRandomValues(pool);
    taken = 0;
  }
  taken += ID_BYTES;
  return taken - ID_BYTES;
}

/** A random id of 32 hex digits. */
export function newId(): string {
  const start = takeRandom();
  let id = "";
  for (let at = start; at < start + ID_BYTES; at++) {
    id += HEX[pool[at] as number] as string;
  }
  return id;
}

/** A key whose prefix tells the server that it is needed only for the retries of one call. */
export function newIdempotencyKey(): string {
  return `7e315db0${newId().slice(8)}`;
}

/** A random version 4 UUID (RFC 9562). */
export function newUuid(): string {
  return formatUuid(4, poolWords, takeRandom() / poolWords.BYTES_PER_ELEMENT);
}

const DIGITS = "0123456789abcdef";
const UUID_LAYOUT = "xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
const DIGIT_POSITIONS = Array.from(UUID_LAYOUT.matchAll(/x/g), ({ index }) => index);
const VERSION_DIGIT = 12;
const VARIANT_DIGIT = 16;
// Concatenation would build a rope, which every later use has to flatten.
const uuidCodes = Array.from(UUID_LAYOUT, (character) => character.charCodeAt(0));

/** Formats four words as a UUID, with the version and the variant of RFC 9562. */
export function formatUuid(version: number, words: Uint32Array, start = 0): string {
  for (let digit = 0; digit < DIGIT_POSITIONS.length; digit++) {
    let value = ((words[start + (digit >> 3)] as number) >>> (28 - 4 * (digit & 7))) & 0xf;
    if (digit === VERSION_DIGIT) {
      value = version;
    } else if (digit === VARIANT_DIGIT) {
      value = (value & 0b11) | 0b1000;
    }
    uuidCodes[DIGIT_POSITIONS[digit] as number] = DIGITS.charCodeAt(value);
  }
  return String.fromCharCode(...uuidCodes);
}

const HEX = Array.from({ length: 256 }, (_, value) => value.toString(16).padStart(2, "0"));
