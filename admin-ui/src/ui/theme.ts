/** The theme. Every text color has a contrast ratio of 4.5 on both backgrounds of its scheme. */

import { createTheme } from "@mui/material";

export const MONOSPACE = 'ui-monospace, "SF Mono", Menlo, Consolas, "DejaVu Sans Mono", monospace';

/** Theme colors for SVG and other elements that MUI does not style. */
export const THEME_COLORS = {
  text: "var(--mui-palette-text-primary)",
  faint: "var(--mui-palette-text-secondary)",
  line: "var(--mui-palette-divider)",
  paper: "var(--mui-palette-background-paper)",
  ground: "var(--mui-palette-background-default)",
  accent: "var(--mui-palette-primary-main)",
};

const SERIES = ["primary", "warning", "success", "secondary", "error", "info"];
export const seriesColor = (at: number): string => `var(--mui-palette-${SERIES[at % SERIES.length] ?? ""}-main)`;

export const PALETTES = {
  light: {
    primary: { main: "#1f5fbf" },
    secondary: { main: "#8440b5" },
    success: { main: "#1a7040" },
    warning: { main: "#9c5000" },
    error: { main: "#ba2530" },
    info: { main: "#0b6a80" },
    background: { default: "#f4f6f9", paper: "#ffffff" },
    text: { primary: "#1a2230", secondary: "#535e70" },
    divider: "#dbe0e8",
  },
  dark: {
    primary: { main: "#86b6ff" },
    secondary: { main: "#d3a6f7" },
    success: { main: "#6fd39a" },
    warning: { main: "#f5b65f" },
    error: { main: "#ff9a9f" },
    info: { main: "#6fd0e6" },
    background: { default: "#10151d", paper: "#19202b" },
    text: { primary: "#e6ebf2", secondary: "#a5b0c0" },
    divider: "#313b4b",
  },
};

export const theme = createTheme({
  cssVariables: { colorSchemeSelector: "data" },
  colorSchemes: { light: { palette: PALETTES.light }, dark: { palette: PALETTES.dark } },
  shape: { borderRadius: 6 },
  typography: {
    fontFamily: 'system-ui, "Segoe UI", Roboto, Helvetica, Arial, sans-serif',
    body1: { fontSize: "0.875rem" },
    body2: { fontSize: "0.8125rem" },
    h1: { fontSize: "1.375rem", fontWeight: 600, overflowWrap: "anywhere" },
    h2: { fontSize: "1rem", fontWeight: 600, overflowWrap: "anywhere" },
    h3: { fontSize: "0.875rem", fontWeight: 600, overflowWrap: "anywhere" },
    button: { textTransform: "none", fontWeight: 600 },
  },
  components: {
    MuiCssBaseline: {
      styleOverrides: {
        "code, pre": { fontFamily: MONOSPACE, fontSize: "0.8125rem" },
        pre: { margin: 0, whiteSpace: "pre-wrap", overflowWrap: "anywhere" },
        "body :is(a, button, [tabindex]):focus-visible, body .Mui-focusVisible": {
          outline: `2px solid ${THEME_COLORS.accent}`,
          outlineOffset: -2,
        },
        "body .MuiButton-contained.Mui-focusVisible, body .MuiLink-root.Mui-focusVisible": { outlineOffset: 2 },
        ".unseen": {
          position: "absolute",
          width: 1,
          height: 1,
          overflow: "hidden",
          clipPath: "inset(50%)",
          whiteSpace: "nowrap",
        },
        "@media (prefers-reduced-motion: reduce)": {
          "*": { animation: "none !important", transition: "none !important" },
        },
      },
    },
    MuiAlert: { styleOverrides: { message: { overflowWrap: "anywhere", overflow: "visible" } } },
    MuiButtonBase: { defaultProps: { disableRipple: true } },
    MuiButton: { defaultProps: { size: "small", disableElevation: true } },
    MuiChip: { defaultProps: { size: "small", variant: "outlined" } },
    MuiDialog: {
      defaultProps: { fullWidth: true },
      styleOverrides: { paper: { margin: 8, width: "calc(100% - 16px)" } },
    },
    MuiOutlinedInput: { styleOverrides: { notchedOutline: { borderColor: "#7d8899" } } },
    MuiPaper: { styleOverrides: { root: { backgroundImage: "none" } } },
    MuiStack: { defaultProps: { useFlexGap: true, spacing: 2 }, styleOverrides: { root: { minWidth: 0 } } },
    MuiTab: { styleOverrides: { root: { minHeight: 40, minWidth: 0, padding: "8px 12px" } } },
    MuiTabs: {
      defaultProps: { variant: "scrollable", scrollButtons: false },
      styleOverrides: { root: { minHeight: 40 } },
    },
    MuiTextField: { defaultProps: { size: "small", autoComplete: "off" } },
  },
});
