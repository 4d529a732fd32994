/** Starts and stops real nodes with the repository's cluster tool. */

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

export const ROOT = resolve(import.meta.dirname, "../..");
export const PYTHON = join(ROOT, ".venv/bin/python");

export async function python(...args: string[]): Promise<string> {
  return (await promisify(execFile)(PYTHON, args, { cwd: ROOT })).stdout;
}

export class Cluster {
  /** The token that `request` sends. */
  token?: string;

  constructor(
    readonly data: string,
    readonly port: number,
  ) {}

  /** Allocates a directory and free ports for a cluster. */
  static async planned(): Promise<Cluster> {
    const port = await python("-c", "from tools import ports; print(ports.block())");
    return new Cluster(mkdtempSync(join(ROOT, ".cache/console-cluster-")), Number(port));
  }

  /** Nodes are numbered from 1. */
  endpoint(node = 1): string {
    return `http://127.0.0.1:${this.port + node - 1}`;
  }

  /** Runs a subcommand of `./themis cluster`. */
  async do(verb: string, ...args: string[]): Promise<void> {
    await python("-m", "tools.cluster", verb, "--data", this.data, ...args);
  }

  async remove(): Promise<void> {
    await this.do("down");
    rmSync(this.data, { recursive: true });
  }

  /** Sends a request directly, as another client would. The response stays text, so that no number is rounded. */
  async request(method: string, path: string, body?: string | object): Promise<string> {
    const text = typeof body === "object" ? JSON.stringify(body) : body;
    const response = await fetch(this.endpoint() + path, {
      method,
      body: text,
      headers: {
        "Content-Type": "application/json",
        Connection: "close",
        ...(this.token && { Authorization: `Bearer ${this.token}` }),
      },
    });
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
    return response.text();
  }

  async query(namespace: string, query: string): Promise<unknown[]> {
    return (JSON.parse(await this.request("POST", "/query/aql", { namespace, query })) as { results: unknown[] })
      .results;
  }
}
