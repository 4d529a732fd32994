import { Autocomplete, TextField } from "@mui/material";

interface Props {
    label: string;
    hint?: string;
    options: readonly string[];
    value: string[];
    onChange: (value: string[]) => void;
}

/** Some of many names, in the order in which they are chosen. */
export function Several({ label, hint, onChange, ...rest }: Props) {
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
