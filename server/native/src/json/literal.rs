//! Parses scalar JSON values without a full decoder: strings without escapes, and ordinary numbers.

use std::str::from_utf8;

use pyo3::prelude::*;
use pyo3::types::PyBool;

use crate::objects;

/// A scalar value, borrowed from the JSON text.
#[derive(Debug, PartialEq)]
pub enum Literal<'t> {
    Null,
    Bool(bool),
    Integer(i64),
    Float(f64),
    /// The bytes between the quotes, not validated as UTF-8.
    Text(&'t [u8]),
}

impl Literal<'_> {
    #[inline(always)]
    pub fn object(self, py: Python<'_>) -> PyResult<Py<PyAny>> {
        match self {
            Literal::Null => Ok(py.None()),
            Literal::Bool(value) => Ok(PyBool::new(py, value).to_owned().into_any().unbind()),
            Literal::Integer(value) => objects::integer(py, value),
            Literal::Float(value) => objects::float(py, value),
            Literal::Text(value) => objects::text(py, value),
        }
    }
}

/// Any number with this many digits fits into 64 bits.
const DIGITS_MAX: usize = 18;

/// Parse a value; None if a full decoder must parse or reject it.
pub fn read(text: &[u8]) -> Option<Literal<'_>> {
    match text {
        b"null" => Some(Literal::Null),
        b"true" => Some(Literal::Bool(true)),
        b"false" => Some(Literal::Bool(false)),
        [b'"', inner @ .., b'"'] => {
            let is_plain = |byte: &u8| *byte >= b' ' && *byte != b'\\' && *byte != b'"';
            inner.iter().all(is_plain).then_some(Literal::Text(inner))
        }
        _ => number(text),
    }
}

/// Parse a number. Rust accepts more forms than JSON, so the syntax is checked first.
fn number(text: &[u8]) -> Option<Literal<'_>> {
    let unsigned = text.strip_prefix(b"-").unwrap_or(text);
    let rest = after_digits(unsigned)?;
    if unsigned.starts_with(b"0") && unsigned.len() - rest.len() > 1 {
        return None;
    }
    if rest.is_empty() {
        return (unsigned.len() <= DIGITS_MAX)
            .then(|| from_utf8(text).ok()?.parse().ok())?
            .map(Literal::Integer);
    }
    let rest = rest.strip_prefix(b".").map_or(Some(rest), after_digits)?;
    let rest = match rest {
        [b'e' | b'E', b'+' | b'-', exponent @ ..] | [b'e' | b'E', exponent @ ..] => after_digits(exponent)?,
        _ => rest,
    };
    let value: f64 = rest.is_empty().then(|| from_utf8(text).ok()?.parse().ok())??;
    value.is_finite().then_some(Literal::Float(value))
}

/// Skip one or more digits and return the rest.
fn after_digits(text: &[u8]) -> Option<&[u8]> {
    let count = text.iter().take_while(|byte| byte.is_ascii_digit()).count();
    text.get(count..).filter(|_| count > 0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn simple_scalars_are_parsed() {
        for (text, value) in [
            ("null", Literal::Null),
            ("false", Literal::Bool(false)),
            ("\"\"", Literal::Text(b"")),
            ("\"Köln\"", Literal::Text("Köln".as_bytes())),
            ("0", Literal::Integer(0)),
            ("-12", Literal::Integer(-12)),
            ("999999999999999999", Literal::Integer(999_999_999_999_999_999)),
            ("1.5", Literal::Float(1.5)),
            ("-0.25e+2", Literal::Float(-25.0)),
            ("1E-2", Literal::Float(0.01)),
        ] {
            assert_eq!(read(text.as_bytes()), Some(value), "{text}");
        }
    }

    #[test]
    fn other_input_falls_back() {
        for text in [
            "",
            "-",
            "01",
            "-01",
            "1.",
            ".5",
            "+1",
            "1e",
            "1e+",
            "1.5x",
            "1e400",
            "inf",
            "NaN",
            "1_0",
            "0x1",
            "nul",
            "True",
            "1000000000000000000",
            "\"",
            "\"a",
            "\"\\n\"",
            "\"\n\"",
            "\"a\"b\"",
            "[]",
            "{}",
        ] {
            assert_eq!(read(text.as_bytes()), None, "{text}");
        }
    }
}
