/** Random request ids, idempotency keys and UUIDs. */

const ID_BYTES = 16;
const pool = new Uint8Array(ID_BYTES * 256);
let taken = pool.length;

/** A random id of 32 hex digits. */
export function newId(): string {
  if (taken === pool.length) {
    // Fetch random bytes in bulk, since each call is slow. Unlike randomUUID, this works on pages without TLS.
    crypto.getRandomValues(pool);
    taken = 0;
  }
  let id = "";
  for (const end = taken + ID_BYTES; taken < end; taken++) {
    id += HEX[pool[taken] as number] as string;
  }
  return id;
}

/** A key whose prefix tells the server that it is needed only for the retries of one call. */
export function newIdempotencyKey(): string {
  return `7e315db0${newId().slice(8)}`;
}

/** A random version 4 UUID (RFC 9562). */
export function newUuid(): string {
  const id = newId();
  const variant = "89ab".charAt(parseInt(id.charAt(16), 16) & 3);
  return asUuid(`${id.slice(0, 12)}4${id.slice(13, 16)}${variant}${id.slice(17)}`);
}

/** Formats 32 hex digits as a UUID. */
export function asUuid(digits: string): string {
  const parts = [digits.slice(0, 8), digits.slice(8, 12), digits.slice(12, 16), digits.slice(16, 20), digits.slice(20)];
  return parts.join("-");
}

const HEX = Array.from({ length: 256 }, (_, value) => value.toString(16).padStart(2, "0"));
