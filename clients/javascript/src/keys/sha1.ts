/**
 * Synchronous SHA-1 (RFC 3174): browsers offer only an asynchronous one, and routing by name cannot wait.
 *
 * It is used only to derive UUIDs, not for security.
 */

const BLOCK_BYTES = 64;
const LENGTH_BYTES = 8;
const INITIAL_HASH = Uint32Array.of(0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0);
const words = new Int32Array(80);

const word = (index: number): number => words[index] as number;
const rotateLeft = (word: number, bits: number): number => (word << bits) | (word >>> (32 - bits));

/** The SHA-1 digest of the first `length` bytes, as five unsigned 32-bit words. */
export function sha1(bytes: Uint8Array, length = bytes.length): Uint32Array {
  const hash = new Uint32Array(INITIAL_HASH);
  // Padding: a single 1 bit, then zeros, then the message length in bits.
  const end = length + 1 + LENGTH_BYTES;
  for (let start = 0; start < end; start += BLOCK_BYTES) {
    words.fill(0, 0, 16);
    for (let at = 0; at < BLOCK_BYTES && start + at <= length; at++) {
      const byte = start + at < length ? (bytes[start + at] as number) : 0x80;
      words[at >> 2] = word(at >> 2) | (byte << (24 - 8 * (at & 3)));
    }
    if (start + BLOCK_BYTES >= end) {
      words[15] = length * 8;
    }
    compress(hash);
  }
  return hash;
}

/** Mixes the block in the first 16 `words` into the hash. */
function compress(hash: Uint32Array): void {
  for (let step = 16; step < 80; step++) {
    words[step] = rotateLeft(word(step - 3) ^ word(step - 8) ^ word(step - 14) ^ word(step - 16), 1);
  }
  let a = part(hash, 0);
  let b = part(hash, 1);
  let c = part(hash, 2);
  let d = part(hash, 3);
  let e = part(hash, 4);
  for (let step = 0; step < 80; step++) {
    const sum = (rotateLeft(a, 5) + roundFunction(step, b, c, d) + e + word(step)) | 0;
    e = d;
    d = c;
    c = rotateLeft(b, 30);
    b = a;
    a = sum;
  }
  hash[0] = part(hash, 0) + a;
  hash[1] = part(hash, 1) + b;
  hash[2] = part(hash, 2) + c;
  hash[3] = part(hash, 3) + d;
  hash[4] = part(hash, 4) + e;
}

function part(hash: Uint32Array, index: number): number {
  return (hash[index] as number) | 0;
}

/** The round function plus the round constant. */
function roundFunction(step: number, b: number, c: number, d: number): number {
  if (step < 20) {
    return ((b & c) | (~b & d)) + 0x5a827999;
  }
  if (step < 40) {
    return (b ^ c ^ d) + 0x6ed9eba1;
  }
  return step < 60 ? ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc : (b ^ c ^ d) + 0xca62c1d6;
}
