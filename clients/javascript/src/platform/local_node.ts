/** Runs a real node for tests, as a child process with a free port and a temporary data directory. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigurationError } from "../base/errors.js";
import { sleep, withTimeout } from "../base/wait.js";

const PROGRAM = "themis-server";
const VARIABLE = "THEMIS_SERVER";
const START_MS = 60_000;
const STOP_MS = 30_000;
const POLL_MS = 20;
const LOG_SHOWN = 2000;

/** A node that runs from `LocalNode.start()` until `stop()`, or until this process ends. */
export class LocalNode {
  /** The node's endpoint URL. */
  readonly url: string;
  readonly #process: ChildProcess;
  readonly #cleanUp: () => void;

  private constructor(process: ChildProcess, url: string, cleanUp: () => void) {
    this.#process = process;
    this.url = url;
    this.#cleanUp = cleanUp;
  }

  /**
   * Start a node, and wait until it is ready.
   *
   * Runs the executable in THEMIS_SERVER, or `themis-server` from the PATH. The node does not inherit `THEMIS_*`
   * environment variables.
   *
   * @param settings Settings of the server, by name: `{ "limits.body_bytes_max": 1_000_000 }`.
   * @throws ConfigurationError if the executable is missing or the node fails to start.
   */
  static async start(settings: Readonly<Record<string, string | number | boolean>> = {}): Promise<LocalNode> {
    const directory = mkdtempSync(join(tmpdir(), "themis-node-"));
    const log = join(directory, "log");
    const process = run(directory, log, settings);
    const cleanUp = (): void => {
      process.kill("SIGKILL");
      rmSync(directory, { recursive: true, force: true, maxRetries: 5 });
    };
    globalThis.process.once("exit", cleanUp);
    try {
      return new LocalNode(process, await readyUrl(process, log), cleanUp);
    } catch (error) {
      globalThis.process.off("exit", cleanUp);
      cleanUp();
      throw error;
    }
  }

  /** Stop the node and delete its data. */
  async stop(): Promise<void> {
    const { exitCode, signalCode } = this.#process;
    if (exitCode === null && signalCode === null) {
      this.#process.ref();
      const ended = once(this.#process, "exit");
      this.#process.kill("SIGTERM");
      await withTimeout(ended, STOP_MS);
    }
    globalThis.process.off("exit", this.#cleanUp);
    this.#cleanUp();
  }

  /** Calls `stop` at the end of the `await using` scope. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

function run(
  directory: string,
  log: string,
  settings: Readonly<Record<string, string | number | boolean>>,
): ChildProcess {
  const options = Object.entries(settings).flatMap(([name, value]) => ["--set", `${name}=${String(value)}`]);
  const fixed = [
    "start",
    "--port",
    "0",
    "--data",
    join(directory, "data"),
    "--log-format",
    "json",
    "--log-level",
    "info",
  ];
  const env = Object.fromEntries(
    Object.entries(globalThis.process.env).filter(([name]) => !name.startsWith("THEMIS_")),
  );
  const output = openSync(log, "w");
  try {
    const node = spawn(serverProgram(), [...fixed, ...options], {
      cwd: directory,
      env,
      stdio: ["ignore", output, output],
    });
    // A node that is never stopped must not keep the test process alive.
    node.unref();
    return node;
  } finally {
    closeSync(output);
  }
}

/** Waits for the node to log its endpoint URL. */
async function readyUrl(node: ChildProcess, log: string): Promise<string> {
  let failure: Error | undefined;
  node.once("error", (error) => {
    failure = error;
  });
  const deadline = performance.now() + START_MS;
  for (;;) {
    await sleep(POLL_MS, undefined);
    if (failure !== undefined) {
      throw new ConfigurationError(startFailure(failure.message));
    }
    const hasEnded = node.exitCode !== null || node.signalCode !== null;
    const text = readFileSync(log, "utf8");
    const ready = text.split("\n").find((line) => line.includes('"node.ready"') && line.endsWith("}"));
    if (ready !== undefined) {
      return (JSON.parse(ready) as { readonly endpoint: string }).endpoint;
    }
    if (hasEnded || performance.now() > deadline) {
      const what = hasEnded ? "did not start" : `was not ready in ${String(START_MS / 1000)} s`;
      throw new ConfigurationError(`the node ${what}:\n${text.slice(-LOG_SHOWN)}`);
    }
  }
}

/** The server's executable. */
export function serverProgram(): string {
  return globalThis.process.env[VARIABLE] ?? PROGRAM;
}

/** Explains why the server's executable could not be run. */
export function startFailure(reason: string): string {
  const configured = globalThis.process.env[VARIABLE];
  return configured === undefined
    ? `${PROGRAM} was not found: install it (\`pip install ${PROGRAM}\`), or set ${VARIABLE} to its path`
    : `cannot run ${VARIABLE}=${JSON.stringify(configured)}: ${reason}`;
}
