/** Uses the node of a data directory through `themis-server attach`, which starts, shares and stops it. */

import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { MessageChannel, receiveMessageOnPort, Worker } from "node:worker_threads";
import { ConfigurationError } from "../base/errors.js";
import { serverProgram, startFailure } from "./local_node.js";

// Longer than the command's own limit.
const START_MS = 330_000;

// `connect` is synchronous, so a thread reads the command's output. As text, it also survives bundlers.
const WORKER = `
Promise.all([import("node:child_process"), import("node:worker_threads")]).then(([{ spawn }, threads]) => {
  const { program, directory, port, done } = threads.workerData;
  const report = (outcome) => {
    port.postMessage(outcome);
    Atomics.store(done, 0, 1);
    Atomics.notify(done, 0);
  };
  try {
    let [output, log] = ["", ""];
    const child = spawn(program, ["attach", "--data", directory]);
    child.stdout.on("data", (data) => (output += data).includes("\\n") && report({ url: output.trim() }));
    child.stderr.on("data", (data) => (log += data));
    child.on("error", ({ message }) => report({ spawnError: message }));
    child.stdin.on("error", ({ message }) => (log += message));
    child.on("close", () => {
      report({ log });
      process.exit();
    });
    threads.parentPort.once("message", () => child.stdin.end("\\n"));
  } catch ({ message }) {
    report({ log: message });
  }
});`;

/** One user of a directory's node. */
export interface Attachment {
  readonly url: string;
  /** For the last user, it resolves when the node has stopped. The end of the process detaches too. */
  readonly detach: () => Promise<void>;
}

/** Blocks until the node of a directory serves. Throws ConfigurationError. */
export function attachDirectory(path: string | URL): Attachment {
  const directory = typeof path === "string" ? path : fileURLToPath(path);
  const { port1: outcomes, port2: port } = new MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData = { program: serverProgram(), directory, port, done };
  const worker = new Worker(WORKER, { eval: true, execArgv: [], workerData, transferList: [port] });
  const exited = once(worker, "exit");
  worker.unref();
  Atomics.wait(done, 0, 0, START_MS);
  const outcome = (receiveMessageOnPort(outcomes)?.message ?? {}) as Record<string, string | undefined>;
  outcomes.close();
  const { url, spawnError, log = `no answer in ${String(START_MS / 1000)} s` } = outcome;
  if (url === undefined) {
    void worker.terminate();
    throw new ConfigurationError(
      spawnError === undefined ? `cannot open ${directory}: ${log.trim()}` : startFailure(spawnError),
    );
  }
  const detach = async (): Promise<void> => {
    worker.ref();
    worker.postMessage("detach");
    await exited;
  };
  return { url, detach };
}
