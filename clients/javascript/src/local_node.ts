/** A real node for tests: a process of its own, on a free port, in a folder that vanishes with it. */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigurationError } from "./errors.js";
import { sleep, within } from "./wait.js";

const PROGRAM = "themis-server";
const VARIABLE = "THEMIS_SERVER";
const START_MS = 60_000;
const STOP_MS = 30_000;
const POLL_MS = 20;
const LOG_SHOWN = 2000;

/** A node that runs from `LocalNode.start()` until `stop()`, or until this process ends. */
export class LocalNode {
  /** Where it answers: the address that it publishes. */
  readonly url: string;
  readonly #process: ChildProcess;
  readonly #drop: () => void;

  private constructor(process: ChildProcess, url: string, drop: () => void) {
    this.#process = process;
    this.url = url;
    this.#drop = drop;
  }

  /**
   * Start a node, and wait until it answers.
   *
   * It runs the `themis-server` that the environment names in THEMIS_SERVER, else the one on the PATH. Variables that
   * configure your own nodes do not reach it.
   *
   * @param settings Settings of the server, by name: `{ "limits.body_bytes_max": 1_000_000 }`.
   * @throws ConfigurationError when there is none, or when it does not start.
   */
  static async start(settings: Readonly<Record<string, string | number | boolean>> = {}): Promise<LocalNode> {
    const folder = mkdtempSync(join(tmpdir(), "themis-node-"));
    const log = join(folder, "log");
    const process = run(folder, log, settings);
    const drop = (): void => {
      process.kill("SIGKILL");
      rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
    };
    globalThis.process.once("exit", drop);
    try {
      return new LocalNode(process, await readyUrl(process, log), drop);
    } catch (error) {
      globalThis.process.off("exit", drop);
      drop();
      throw error;
    }
  }

  /** End the node, and remove its data. */
  async stop(): Promise<void> {
    const { exitCode, signalCode } = this.#process;
    if (exitCode === null && signalCode === null) {
      this.#process.ref();
      const ended = once(this.#process, "exit");
      this.#process.kill("SIGTERM");
      await within(ended, STOP_MS);
    }
    globalThis.process.off("exit", this.#drop);
    this.#drop();
  }

  /** `stop`, for `await using`. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

function run(folder: string, log: string, settings: Readonly<Record<string, string | number | boolean>>): ChildProcess {
  const options = Object.entries(settings).flatMap(([name, value]) => ["--set", `${name}=${String(value)}`]);
  const fixed = ["start", "--port", "0", "--data", join(folder, "data"), "--log-format", "json", "--log-level", "info"];
  const env = Object.fromEntries(
    Object.entries(globalThis.process.env).filter(([name]) => !name.startsWith("THEMIS_")),
  );
  const output = openSync(log, "w");
  try {
    const program = globalThis.process.env[VARIABLE] ?? PROGRAM;
    const node = spawn(program, [...fixed, ...options], { cwd: folder, env, stdio: ["ignore", output, output] });
    // It must not keep tests alive that have forgotten it.
    node.unref();
    return node;
  } finally {
    closeSync(output);
  }
}

/** Where a node answers, which it writes into its log. */
async function readyUrl(node: ChildProcess, log: string): Promise<string> {
  let failure: Error | undefined;
  node.once("error", (error) => {
    failure = error;
  });
  const deadline = performance.now() + START_MS;
  for (;;) {
    await sleep(POLL_MS, undefined);
    if (failure !== undefined) {
      throw new ConfigurationError(startFailure(failure));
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

function startFailure(error: Error): string {
  const named = globalThis.process.env[VARIABLE];
  return named === undefined
    ? `there is no ${PROGRAM} to run: install it (\`pip install ${PROGRAM}\`), or say in ${VARIABLE} where it is`
    : `${VARIABLE} names ${JSON.stringify(named)}, which cannot be run: ${error.message}`;
}
