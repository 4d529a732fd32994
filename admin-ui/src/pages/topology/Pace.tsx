/** The mode and rate limit of a rebalance, as the user types them. */

import type { Api } from "@/api/call";
import { Choice, Input } from "@/ui/controls";

export interface Pace {
    mode: Api["RebalanceMode"];
    /** In MiB/s; empty for no limit. */
    rate: string;
}

const MIB = 2 ** 20;
const RATE_MAX = 1_000_000;
const MODES = [
    ["gradual", "gradual: yields to client requests"],
    ["fast", "fast: does not yield"],
] as const;

export function paceOf({ mode = "gradual", max_bytes_per_s: limit }: Api["RebalancePace"]): Pace {
    return { mode, rate: limit ? String(Number((limit / MIB).toPrecision(4))) : "" };
}

/** The pace as the API takes it; undefined if the rate is invalid. */
export function paceBody({ mode, rate }: Pace): Api["RebalancePace"] | undefined {
    const limit = Number(rate);
    return limit >= 0 && limit <= RATE_MAX ? { mode, max_bytes_per_s: Math.ceil(limit * MIB) } : undefined;
}

export function PaceFields({ pace, onChange }: { pace: Pace; onChange: (pace: Pace) => void }) {
    const valid = paceBody(pace) !== undefined;
    return (
        <>
            <Choice label="Mode" value={pace.mode} options={MODES} onChange={(mode) => onChange({ ...pace, mode })} />
            <Input
                label="Rate limit in MiB/s"
                value={pace.rate}
                onChange={(rate) => onChange({ ...pace, rate })}
                error={!valid}
                helperText={
                    valid
                        ? "For all moves together. Leave it empty for no limit."
                        : "Enter a number up to a million, such as 100 or 0.5, or nothing for no limit."
                }
            />
        </>
    );
}
