import { Autocomplete, Button, Chip, TextField } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useRef, useState } from "react";
import { fieldsQuery, type CollectionPath } from "@/api/catalog";
import { type Condition, FILTER_OPERATORS, takesValue, serializeCondition } from "@/aql/filter";
import { Choice, Input } from "@/ui/controls";
import { Row } from "@/ui/layout";
import { setParameters } from "@/ui/route";
import { abbreviate, listed } from "@/values/format";
import { fromTyped, stringify } from "@/values/json";
import { isEnd } from "@/values/references";

function described({ path, operator, value }: Condition): string {
    const words = FILTER_OPERATORS.find(({ name }) => name === operator)?.label.replace(/ \(.*/, "");
    return [path.join("."), words, takesValue(operator) && abbreviate(stringify(value), 60)].filter(Boolean).join(" ");
}

interface Props {
    place: CollectionPath;
    conditions: Condition[];
    /** A summary of the matches, shown beside the conditions. */
    children: ReactNode;
}

/** Adds and removes the conditions of the document list, all of which must hold. */
export function Filter({ place, conditions, children }: Props) {
    const fields = useQuery(fieldsQuery(place)).data?.fields ?? [];
    const sampled = fields.filter(({ names }) => names);
    const [field, setField] = useState("");
    const [operator, setOperator] = useState("==");
    const [typed, setTyped] = useState("");
    const first = useRef<HTMLInputElement>(null);
    const change = (all: Condition[]) => setParameters({ where: [...new Set(all.map(serializeCondition))] });
    const remove = (kept: Condition[]) => {
        change(kept);
        first.current?.focus();
    };
    function add() {
        const known = sampled.find(({ path }) => path === field);
        const elements = fields.find(({ path }) => path === `${field}[*]`);
        const types = Object.keys({ ...known?.types, ...elements?.types }).filter(
            (type) => type !== "null" && type !== "array",
        );
        const isTextTest = ["CONTAINS", "STARTS_WITH"].includes(operator);
        // If all values of the field are strings, 007 is parsed as a string too.
        const textual = field === "_key" || types.join() === "string" || isTextTest;
        const isJson = (text: string) =>
            operator === "MATCHES" || /^".*"$/.test(text) || (elements && !isTextTest && text.startsWith("["));
        const read = (text: string) => (textual && !isJson(text) ? text : fromTyped(text));
        const value = operator === "IN" ? listed(typed).map(read) : read(typed);
        change([...conditions, { path: known?.names ?? field.split("."), operator, value }]);
        setTyped("");
    }
    return (
        <>
            <form
                aria-label="Filter"
                onSubmit={(event) => {
                    event.preventDefault();
                    if (field) add();
                }}
            >
                <Row sx={{ rowGap: 1.5 }}>
                    <Autocomplete
                        freeSolo
                        disableClearable
                        forcePopupIcon
                        size="small"
                        sx={{ flex: "1 1 130px", maxWidth: 220 }}
                        options={[...new Set([...sampled.map(({ path }) => path), "_key"])]}
                        inputValue={field}
                        onInputChange={(_, text) => setField(text)}
                        renderInput={(input) => <TextField {...input} inputRef={first} label="Filter by field" />}
                    />
                    <Choice
                        label="Operator"
                        value={operator}
                        options={FILTER_OPERATORS.map(({ name, label }) => [name, label] as const)}
                        onChange={setOperator}
                    />
                    {takesValue(operator) && (
                        <Input
                            label="Value"
                            placeholder={
                                operator === "MATCHES" ? '{"$size": 2}' : isEnd(field) ? "collection/key" : undefined
                            }
                            sx={{ flex: "1 1 130px", maxWidth: 260 }}
                            value={typed}
                            onChange={setTyped}
                        />
                    )}
                    <Button type="submit" variant="outlined" size="medium" disabled={!field}>
                        Add filter
                    </Button>
                </Row>
            </form>
            {conditions.length > 0 && (
                <Row>
                    {conditions.map((condition) => {
                        const drop = () => remove(conditions.filter((other) => other !== condition));
                        return (
                            <Chip
                                key={serializeCondition(condition)}
                                color="primary"
                                label={described(condition)}
                                aria-label={`Remove the filter ${described(condition)}`}
                                onClick={drop}
                                onDelete={drop}
                            />
                        );
                    })}
                    {children}
                </Row>
            )}
        </>
    );
}
