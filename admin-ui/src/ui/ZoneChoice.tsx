import { ZONES } from "@/values/times";
import { Choice } from "./controls";
import { Hint } from "./layout";

/** Chooses the zone that a chart shows times in. Times that were stored without one have none to choose. */
export function ZoneChoice({ value, onChange }: { value?: string; onChange: (zone: string) => void }) {
    if (value === undefined) return <Hint>Times as stored, without a zone</Hint>;
    return <Choice label="Time zone" value={value} options={ZONES} sx={{ width: 200 }} onChange={onChange} />;
}
