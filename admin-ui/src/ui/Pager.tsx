import { mdiChevronLeft, mdiChevronRight, mdiPageFirst, mdiPageLast } from "@mdi/js";
import { type ReactNode, useState } from "react";
import { count } from "@/values/format";
import { REPEATABLE } from "./actions";
import { IconAction } from "./controls";
import { Hint, Row } from "./layout";

/** Paginates items; the control is absent if they fit on one page. */
export function usePage<T>(items: readonly T[], size: number, what: string): [T[], ReactNode] {
    const [wanted, setWanted] = useState(0);
    const last = Math.max(0, Math.ceil(items.length / size) - 1);
    const page = Math.min(wanted, last);
    const shown = items.slice(page * size, (page + 1) * size);
    // Not `disabled`, which would drop the keyboard's focus at either end.
    const button = (icon: string, label: string, to: number) => (
        <IconAction
            icon={icon}
            label={`${label} ${what}`}
            aria-disabled={to === page}
            sx={{ opacity: to === page ? 0.4 : 1 }}
            onClick={() => setWanted(to)}
        />
    );
    const pager = last > 0 && (
        <Row {...REPEATABLE} sx={{ gap: 0, justifyContent: "end" }}>
            <Hint aria-live="polite" sx={{ mr: 1 }}>
                {count(page * size + 1)}–{count(page * size + shown.length)} of {count(items.length)} {what}
            </Hint>
            {button(mdiPageFirst, "First", 0)}
            {button(mdiChevronLeft, "Previous", Math.max(page - 1, 0))}
            {button(mdiChevronRight, "Next", Math.min(page + 1, last))}
            {button(mdiPageLast, "Last", last)}
        </Row>
    );
    return [shown, pager];
}
