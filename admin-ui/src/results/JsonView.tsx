import { Editor } from "@/editor/Editor";
import { usePage } from "@/ui/Pager";
import { indented, stringify } from "@/values/json";
import type { Result } from "@/workspace/runs";

const PAGE_CHARACTERS = 500_000;

export function JsonView({ result: { rows, characters } }: { result: Result }) {
    const [page, pager] = usePage(rows, Math.min(100, Math.ceil((PAGE_CHARACTERS * rows.length) / characters)), "rows");
    return (
        <>
            <Editor label="Rows as JSON" value={indented(stringify(page))} height="max(240px, 100vh - 490px)" />
            {pager}
        </>
    );
}
