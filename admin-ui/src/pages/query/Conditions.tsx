import { styled } from "@mui/material";
import {
    QueryBuilder,
    type RuleGroupType,
    toOptions,
    type ValueEditorProps,
    type ValueSelectorProps,
} from "react-querybuilder";
import type { Field } from "@/aql/build";
import { OPERATORS, takesValue } from "@/aql/comparison";
import { THEME_COLORS } from "@/ui/theme";

const TRANSLATIONS = {
    addRule: { label: "Add a condition", title: "" },
    addGroup: { label: "Add a group", title: "" },
    removeRule: { label: "Remove", title: "Remove the condition" },
    removeGroup: { label: "Remove", title: "Remove the group" },
};
const COMBINATORS = [
    { name: "and", label: "All of these" },
    { name: "or", label: "Any of these" },
];

const BuilderStyles = styled("div")({
    ".ruleGroup, .ruleGroup-body": { display: "flex", flexDirection: "column", gap: 8 },
    ".ruleGroup": {
        padding: 8,
        border: `1px solid ${THEME_COLORS.line}`,
        borderRadius: 6,
        background: THEME_COLORS.ground,
    },
    ".ruleGroup-body:empty": { display: "none" },
    ".ruleGroup-header, .rule": { display: "flex", flexWrap: "wrap", gap: 8 },
    "select, input, button": { font: "inherit", height: 34, maxWidth: "100%", padding: "0 8px", borderRadius: 6 },
    "select, input": { color: "inherit", background: THEME_COLORS.paper, border: `1px solid ${THEME_COLORS.faint}` },
    button: { color: THEME_COLORS.accent, fontWeight: 600, background: "none", border: 0, cursor: "pointer" },
});

// The library names its controls by titles alone, which not every screen reader reads.
const CONTROLS = {
    valueSelector: (control: ValueSelectorProps) => (
        <select
            aria-label={control.title}
            value={control.value}
            onChange={({ target }) => control.handleOnChange(target.value)}
        >
            {toOptions(control.options)}
        </select>
    ),
    valueEditor: (control: ValueEditorProps) => (
        <input
            aria-label={control.title}
            hidden={!takesValue(control.operator)}
            value={String(control.value)}
            onChange={({ target }) => control.handleOnChange(target.value)}
        />
    ),
};

/** Conditions on fields, in groups of AND and OR. */
export function Conditions({
    fields,
    value,
    onChange,
}: {
    fields: Field[];
    value: RuleGroupType;
    onChange: (value: RuleGroupType) => void;
}) {
    return (
        <BuilderStyles>
            <QueryBuilder
                fields={fields.map(({ name, label }) => ({ name, label }))}
                operators={OPERATORS}
                combinators={COMBINATORS}
                translations={TRANSLATIONS}
                controlElements={CONTROLS}
                query={value}
                onQueryChange={onChange}
            />
        </BuilderStyles>
    );
}
