import { InputAdornment } from "@mui/material";
import { languageOf, LANGUAGES, parameterNames, parameterValues } from "@/languages/draft";
import { Input } from "@/ui/controls";
import { Row } from "@/ui/layout";
import { isNumber, member } from "@/values/json";
import { changeTab, type Tab } from "@/workspace/tabs";

function kindOf(value: unknown): string {
    if (value === undefined) return "";
    if (value === null) return "null";
    if (isNumber(value)) return "number";
    if (Array.isArray(value)) return "array";
    return typeof value === "string" ? "text" : typeof value;
}

/** An input for each bind parameter, which shows the type of its value. */
export function Parameters({ tab, onSubmit }: { tab: Tab; onSubmit: () => void }) {
    const names = parameterNames(tab);
    const values = parameterValues(tab);
    if (names.length === 0) return null;
    return (
        <Row role="group" aria-label="Bind parameters">
            {names.map((name) => (
                <Input
                    key={name}
                    label={LANGUAGES[languageOf(tab)].sigil + name}
                    placeholder={'text, 42, "42", [1, 2]'}
                    value={(member(tab.typed, name) as string | undefined) ?? ""}
                    onChange={(text) => changeTab(tab.id, { typed: { ...tab.typed, [name]: text } })}
                    onKeyDown={(event) => {
                        if (event.key === "Enter") onSubmit();
                    }}
                    slotProps={{
                        input: {
                            endAdornment: (
                                <InputAdornment position="end">
                                    {name.startsWith("@") ? "collection" : kindOf(member(values, name))}
                                </InputAdornment>
                            ),
                        },
                    }}
                />
            ))}
        </Row>
    );
}
