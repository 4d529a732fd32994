import {
    Button,
    type ButtonProps,
    Checkbox,
    FormControlLabel,
    IconButton,
    type IconButtonProps,
    SvgIcon,
    TextField,
    type TextFieldProps,
} from "@mui/material";
import { useOutage } from "@/api/cluster";

export function Icon({ path }: { path: string }) {
    return (
        <SvgIcon fontSize="small">
            <path d={path} />
        </SvgIcon>
    );
}

export function IconAction({ icon, label, ...rest }: { icon: string; label: string } & IconButtonProps) {
    return (
        <IconButton size="small" aria-label={label} title={label} {...rest}>
            <Icon path={icon} />
        </IconButton>
    );
}

/** A button for a write. It is disabled during an outage, which the banner explains. */
export function WriteButton({ disabled, ...rest }: ButtonProps) {
    const outage = useOutage();
    return <Button disabled={Boolean(outage) || disabled} aria-describedby={outage && "outage"} {...rest} />;
}

type FieldProps<T> = Omit<TextFieldProps, "onChange" | "value"> & { value: T; onChange: (value: T) => void };

export function Input({ onChange, ...rest }: FieldProps<string>) {
    return <TextField onChange={(event) => onChange(event.target.value)} spellCheck={false} {...rest} />;
}

/** A select; each option is a value, or a value and its label. */
export function Choice<T extends string>({
    options,
    onChange,
    ...rest
}: FieldProps<T> & { options: readonly (NoInfer<T> | readonly [NoInfer<T>, string])[] }) {
    return (
        <TextField
            select
            slotProps={{ select: { native: true }, inputLabel: { shrink: true } }}
            sx={{ minWidth: 120, maxWidth: "100%" }}
            onChange={(event) => onChange(event.target.value as T)}
            {...rest}
        >
            {options.map((option) => {
                const [value, words] = typeof option === "string" ? [option, option] : option;
                return (
                    <option key={value} value={value}>
                        {words}
                    </option>
                );
            })}
        </TextField>
    );
}

export function Check({
    label,
    value,
    onChange,
}: {
    label: string;
    value: boolean;
    onChange: (value: boolean) => void;
}) {
    return (
        <FormControlLabel
            label={label}
            control={<Checkbox size="small" checked={value} onChange={(_, checked) => onChange(checked)} />}
        />
    );
}
