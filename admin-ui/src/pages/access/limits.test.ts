import { expect, test } from "vitest";
import { parseLimit, writeLimit } from "./limits";

test.each([undefined, 0, 1, 1023, 1024, 1536, 10 * 2 ** 30, 2 ** 30 + 1, 2 ** 50, 2 ** 53 - 1])(
  "a size of %s is not changed by opening and saving its dialog",
  (size) => expect(parseLimit("stored_bytes", writeLimit("stored_bytes", size))).toBe(size),
);

test("sizes have binary units", () => expect(parseLimit("stored_bytes", " 1.5gib")).toBe(1_610_612_736));

test.each(["-1", "1e3", "1,5 GiB", "10 GB", "GiB", "9999999 TiB"])(
  "%s is an error, not the absence of a limit",
  (text) => {
    expect(parseLimit("stored_bytes", text)).toBeNaN();
    expect(parseLimit("collections", text)).toBeNaN();
  },
);
