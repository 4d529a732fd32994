//! Recognizes ordinary valid documents without building their values.
//!
//! Whatever is unusual, valid or not, is left to a full parser, which also explains what is wrong.

use pyo3::prelude::*;

use super::swar::{below, equal, find, non_digit};
use super::walk::{after_blanks, behind};

/// Bounds the recursion.
const DEPTH_MAX: usize = 64;
/// Integers of so many digits fit 64 bits, and with such an exponent a double.
const INTEGER_DIGITS_MAX: usize = 18;
const EXPONENT_DIGITS_MAX: usize = 2;

/// Whether a text is certainly a JSON object without reserved attributes, huge numbers or deep nesting.
#[pyfunction]
pub fn is_ordinary_document(text: &[u8], depth_max: usize) -> bool {
    let start = after_blanks(text, 0);
    let is_allowed = |name: &[u8]| !matches!(name, b"\"_key\"" | b"\"_id\"" | b"\"_rev\"") && !name.contains(&b'\\');
    object_end(text, start, depth_max.min(DEPTH_MAX), is_allowed)
        .is_some_and(|end| after_blanks(text, end) == text.len())
        && std::str::from_utf8(text).is_ok()
}

fn value_end(text: &[u8], at: usize, depth: usize) -> Option<usize> {
    let word = |word: &[u8]| text[at..].starts_with(word).then_some(at + word.len());
    match *text.get(at)? {
        b'"' => string_end(text, at),
        b'{' => object_end(text, at, depth, |_| true),
        b'[' => array_end(text, at, depth),
        b't' => word(b"true"),
        b'f' => word(b"false"),
        b'n' => word(b"null"),
        _ => number_end(text, at),
    }
}

fn object_end(text: &[u8], at: usize, depth: usize, is_allowed: fn(&[u8]) -> bool) -> Option<usize> {
    let depth = depth.checked_sub(1)?;
    members_end(text, behind(text, at, b'{')?, b'}', |at| {
        let name_end = string_end(text, at).filter(|&end| is_allowed(&text[at..end]))?;
        value_end(text, behind(text, name_end, b':')?, depth)
    })
}

fn array_end(text: &[u8], at: usize, depth: usize) -> Option<usize> {
    let depth = depth.checked_sub(1)?;
    members_end(text, behind(text, at, b'[')?, b']', |at| match *text.get(at)? {
        b'-'..=b'9' => number_end(text, at), // inlined, for vectors
        _ => value_end(text, at, depth),
    })
}

#[inline(always)]
fn members_end(text: &[u8], mut at: usize, closing: u8, member_end: impl Fn(usize) -> Option<usize>) -> Option<usize> {
    if *text.get(at)? == closing {
        return Some(at + 1);
    }
    loop {
        at = after_blanks(text, member_end(at)?);
        match *text.get(at)? {
            b',' => at = after_blanks(text, at + 1),
            byte => return (byte == closing).then_some(at + 1),
        }
    }
}

fn string_end(text: &[u8], start: usize) -> Option<usize> {
    let mut at = (*text.get(start)? == b'"').then_some(start + 1)?;
    loop {
        at = find(text, at, |word| {
            equal(word, b'"') | equal(word, b'\\') | below(word, b' ')
        })?;
        at += match *text.get(at..)? {
            [b'"', ..] => return Some(at + 1),
            [b'\\', b'"' | b'\\' | b'/' | b'b' | b'f' | b'n' | b'r' | b't', ..] => 2,
            [b'\\', b'u', b'd' | b'D', ..] => return None, // maybe half of a surrogate pair
            [b'\\', b'u', a, b, c, d, ..] if [a, b, c, d].iter().all(u8::is_ascii_hexdigit) => 6,
            _ => return None,
        };
    }
}

#[inline(always)]
fn number_end(text: &[u8], at: usize) -> Option<usize> {
    let digits_end =
        |start: usize, most: usize| find(text, start, non_digit).filter(|&end| end > start && end - start <= most);
    let start = at + usize::from(*text.get(at)? == b'-');
    let mut at = match *text.get(start)? {
        b'0' => start + 1,
        _ => digits_end(start, INTEGER_DIGITS_MAX)?,
    };
    if *text.get(at)? == b'.' {
        at = digits_end(at + 1, usize::MAX)?;
    }
    if let b'e' | b'E' = *text.get(at)? {
        let sign = usize::from(matches!(*text.get(at + 1)?, b'+' | b'-'));
        at = digits_end(at + 1 + sign, EXPONENT_DIGITS_MAX)?;
    }
    Some(at)
}
