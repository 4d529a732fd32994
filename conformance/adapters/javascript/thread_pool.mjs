// Occupies libuv's thread pool without using the CPU: opening a FIFO blocks until it has a writer.

import { execFileSync } from "node:child_process";
import { closeSync, mkdtempSync, openSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Blocks every thread of the pool, and returns the function that releases them. */
export function occupyThreadPool() {
  const folder = mkdtempSync(join(tmpdir(), "themis-adapter-"));
  const fifo = join(folder, "fifo");
  execFileSync("mkfifo", [fifo]);
  const readers = Array.from({ length: Number(process.env.UV_THREADPOOL_SIZE ?? 4) }, () => open(fifo, "r"));
  return async () => {
    const writer = openSync(fifo, "r+");
    for (const reader of await Promise.all(readers)) await reader.close();
    closeSync(writer);
    rmSync(folder, { recursive: true });
  };
}
