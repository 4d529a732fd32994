import { Autocomplete, Button, Chip, TextField } from "@mui/material";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useRef, useState } from "react";
import { fieldsQuery, type CollectionPath } from "@/api/catalog";
import { operandOf, sampledAs, takesValue } from "@/aql/comparison";
import { type Condition, FILTER_OPERATORS, serializeCondition } from "@/aql/filter";
import { Choice, Input } from "@/ui/controls";
import { ErrorAlert } from "@/ui/ErrorAlert";
import { Hint, Row } from "@/ui/layout";
import { abbreviate } from "@/values/format";
import { stringify } from "@/values/json";
import { isEnd } from "@/values/references";
import { missingAttribute } from "@/values/spelling";
import { changeView } from "./listing";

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
    const sample = useQuery(fieldsQuery(place));
    const fields = sample.data?.fields ?? [];
    const sampled = fields.filter(({ names }) => names);
    const [field, setField] = useState("");
    const [operator, setOperator] = useState("==");
    const [typed, setTyped] = useState("");
    const [refusal, setRefusal] = useState<Error>();
    const attribute = sampledAs(field, fields);
    const first = useRef<HTMLInputElement>(null);
    const change = (all: Condition[]) => changeView({ where: [...new Set(all.map(serializeCondition))] });
    const remove = (kept: Condition[]) => {
        change(kept);
        first.current?.focus();
    };
    function add() {
        const path = sampled.find((one) => one.path === field)?.names ?? field.split(".");
        try {
            const value = operandOf(operator, typed, attribute);
            change([...conditions, { path, operator, value, isTime: attribute.type === "time" || undefined }]);
            setTyped("");
            setRefusal(undefined);
        } catch (error) {
            setRefusal(new Error(`${field}: ${(error as Error).message}`));
        }
    }
    const paths = sampled.map(({ path }) => path);
    // The sample does not reach every depth, so only a path's first name is checked.
    const hints = new Set(
        conditions.flatMap(({ path: [name = ""] }) => missingAttribute(name, paths, place.collection) ?? []),
    );
    const example = attribute.type === "time" ? "2026-01-08 12:00 UTC" : isEnd(field) ? "collection/key" : undefined;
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
                        options={[...new Set([...paths, "_key"])]}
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
                            placeholder={operator === "MATCHES" ? '{"$size": 2}' : example}
                            sx={{ flex: "1 1 130px", maxWidth: 260 }}
                            value={typed}
                            onChange={setTyped}
                        />
                    )}
                    <Button type="submit" variant="outlined" size="medium" disabled={!field || !sample.isFetched}>
                        Add filter
                    </Button>
                </Row>
            </form>
            <ErrorAlert error={refusal} />
            {[...hints].map((hint) => (
                <Hint key={hint} role="note">
                    {hint}
                </Hint>
            ))}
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
