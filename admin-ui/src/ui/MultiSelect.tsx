import { Autocomplete, TextField } from "@mui/material";

interface Props {
    label: string;
    hint?: string;
    options: readonly string[];
    value: string[];
    onChange: (value: string[]) => void;
}

/** A multi-select that keeps the order of selection. */
export function MultiSelect({ label, hint, onChange, ...rest }: Props) {
    return (
        <Autocomplete
            multiple
            autoHighlight
            size="small"
            sx={{ minWidth: 220 }}
            onChange={(_, chosen) => onChange(chosen)}
            renderInput={(input) => <TextField {...input} label={label} helperText={hint} />}
            {...rest}
        />
    );
}
