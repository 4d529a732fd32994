/** The consistency level of a read: the call's options override the client's. */

import { ConfigurationError } from "../base/errors.js";
import { invalidArgument } from "../base/validation.js";

/**
 * Read consistency: `strong` (the default), `bounded` (at most `maxLagMs` behind), `eventual` (any replica), or
 * `snapshot` (strong, with all shards read at one point in time).
 */
export type Consistency = "strong" | "bounded" | "eventual" | "snapshot";

/** The options that select a read consistency. */
export interface ConsistencyOptions {
  readonly consistency?: Consistency;
  readonly maxLagMs?: number;
}

const CONSISTENCIES: readonly unknown[] = ["strong", "bounded", "eventual", "snapshot"];
/** Reads of several shards that take no consistency level. */
const WITHOUT_SNAPSHOT: ReadonlySet<string> = new Set([
  "graphTraverse",
  "graphPaths",
  "vectorSearch",
  "queryPoints",
  "createExport",
  "exportCollection",
]);
const LAG_MS_MAX = 3_600_000;

/** A validated read consistency. */
export class ReadConsistency {
  /** The requested level; undefined means strong. */
  readonly consistency: Consistency | undefined;
  /** With bounded consistency, how far behind a replica may be. */
  readonly maxLagMs: number | undefined;
  /** Whether a follower may serve the read. A maximum lag of 0 requires the leader. */
  readonly anyReplica: boolean;
  /** Whether all shards must be read in one state, which takes a single request. */
  readonly isSnapshot: boolean;
  /** The equivalent query parameters. */
  readonly parameters: readonly string[];

  /** @throws ConfigurationError if the options are invalid or incompatible. */
  constructor({ consistency, maxLagMs }: ConsistencyOptions = {}) {
    const parameters: string[] = [];
    if (consistency !== undefined) {
      if (!CONSISTENCIES.includes(consistency)) {
        throw new ConfigurationError(
          `consistency must be strong, bounded, eventual or snapshot, got ${JSON.stringify(consistency)}`,
        );
      }
      parameters.push(`consistency=${consistency}`);
    }
    if (maxLagMs !== undefined) {
      if (consistency !== "bounded") {
        throw new ConfigurationError('maxLagMs requires consistency: "bounded"');
      }
      if (!Number.isSafeInteger(maxLagMs) || maxLagMs < 0 || maxLagMs > LAG_MS_MAX) {
        throw invalidArgument("maxLagMs", `an integer from 0 to ${String(LAG_MS_MAX)}`, maxLagMs);
      }
      parameters.push(`max_lag_ms=${String(maxLagMs)}`);
    }
    this.consistency = consistency;
    this.maxLagMs = maxLagMs;
    this.anyReplica = consistency === "eventual" || (consistency === "bounded" && maxLagMs !== 0);
    this.isSnapshot = consistency === "snapshot";
    this.parameters = parameters;
  }

  /** @throws ConfigurationError if an operation would give a weaker guarantee than this. */
  checkOperation(operationId: string): void {
    if (this.isSnapshot && WITHOUT_SNAPSHOT.has(operationId)) {
      throw new ConfigurationError(
        `${operationId} cannot read with consistency "snapshot"; use an AQL query, or another consistency`,
      );
    }
  }

  /** Applies the options of a call to this default. Throws ConfigurationError. */
  withOverrides(call: ConsistencyOptions): ReadConsistency {
    if (call.consistency === undefined && call.maxLagMs === undefined) {
      return this;
    }
    const consistency = call.consistency ?? this.consistency;
    const maxLagMs = call.maxLagMs ?? (consistency === "bounded" ? this.maxLagMs : undefined);
    return new ReadConsistency({
      ...(consistency === undefined ? {} : { consistency }),
      ...(maxLagMs === undefined ? {} : { maxLagMs }),
    });
  }

  /** Rewrites a request target that ends in these parameters into a strong read. */
  toStrongTarget(target: string): string {
    return `${target.slice(0, target.length - this.parameters.join("&").length)}consistency=strong`;
  }
}

/** The default read consistency. */
export const STRONG = new ReadConsistency();
