/** Runs `./themis demo --nodes 3` for all tests, unless CONSOLE_LINK and CONSOLE_DATA name one that runs. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { Cluster, PYTHON, ROOT } from "./cluster";

export default async function startDemo() {
  if (process.env.CONSOLE_LINK) return undefined;
  const cluster = await Cluster.planned();
  const args = ["-m", "tools.demo", "--nodes", "3", "--data", cluster.data, "--port", String(cluster.port)];
  const demo = spawn(PYTHON, args, { cwd: ROOT, stdio: ["ignore", "pipe", "inherit"] });
  const ended = once(demo, "exit");
  process.env.CONSOLE_DATA = cluster.data;
  process.env.CONSOLE_LINK = await new Promise<string>((resolve, reject) => {
    createInterface(demo.stdout)
      .on("line", (line) => {
        if (line.startsWith("Console: ")) resolve(line.slice("Console: ".length));
      })
      .on("close", () => reject(new Error("The demo has ended without a link.")));
  });
  return async () => {
    demo.kill();
    await ended;
    await cluster.remove();
  };
}
