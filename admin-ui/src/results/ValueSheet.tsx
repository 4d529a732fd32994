import { Editor } from "@/editor/Editor";
import { type Closable, Sheet } from "@/ui/dialogs";
import { indented, stringify } from "@/values/json";

/** Shows one value in full. */
export function ValueSheet({ title, value, onClose }: Closable & { title: string; value: unknown }) {
    return (
        <Sheet title={title} width="md" onClose={onClose}>
            <Editor label={title} value={indented(stringify(value))} height="55vh" />
        </Sheet>
    );
}
