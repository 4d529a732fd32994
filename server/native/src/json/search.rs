//! A member found by its name, in a document without escapes: much faster than a walk over all of them.
//!
//! Without escapes a name in quotes stands nowhere but as a whole string. If it is there once, with a colon behind it and
//! no bracket before it, it is the member. Everything else is left to the walk.

use std::ops::Range;

use memchr::{memchr, memchr3, memmem::Finder};

use super::walk::{after_blanks, behind, value_end};

/// With more names than these a walk is faster.
const NAMES_MAX: usize = 8;
/// What may stand between two strings begins with one of these, and so must no name.
const BETWEEN: [char; 8] = [',', ':', ']', '}', ' ', '\t', '\n', '\r'];

/// Names in quotes.
pub struct Search(Vec<Finder<'static>>);

impl Search {
    /// Prepare; None if these names cannot be found so.
    pub fn new(names: &[String]) -> Option<Self> {
        let is_clear = |name: &String| !name.contains('"') && !name.starts_with(BETWEEN);
        if names.len() > NAMES_MAX || !names.iter().all(is_clear) {
            return None;
        }
        let quoted = names.iter().map(|name| format!("\"{name}\""));
        Some(Search(quoted.map(|name| Finder::new(&name).into_owned()).collect()))
    }

    /// Return where the value of an attribute stands, and an empty range if there is none.
    /// None: that takes a walk.
    #[inline(always)]
    pub fn find(&self, text: &[u8], flat: usize, attribute: usize) -> Option<Range<usize>> {
        let finder = self.0.get(attribute)?;
        let Some(name) = finder.find(text) else {
            return Some(0..0);
        };
        let end = name + finder.needle().len();
        if name > flat || finder.find(text.get(end..)?).is_some() {
            return None;
        }
        let start = behind(text, end, b':')?;
        let end = value_end(text, start)?;
        matches!(text.get(after_blanks(text, end)), Some(b',' | b'}')).then_some(start..end)
    }
}

/// Return up to where nothing in a document is nested; None if it has escapes, or is none.
#[inline(always)]
pub fn flat(text: &[u8]) -> Option<usize> {
    let inner = text.strip_prefix(b"{")?.strip_suffix(b"}")?;
    let Some(first) = memchr3(b'\\', b'{', b'[', inner) else {
        return Some(text.len());
    };
    memchr(b'\\', inner.get(first..)?).is_none().then_some(first)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found<'t>(name: &str, text: &'t str) -> Option<&'t str> {
        let found = Search::new(&[name.into()])?.find(text.as_bytes(), flat(text.as_bytes())?, 0)?;
        Some(&text[found])
    }

    #[test]
    fn a_member_is_found_where_nothing_is_nested_before_it() {
        assert_eq!(found("a", r#"{"b":"x","a": 1 ,"c":2}"#), Some("1"));
        assert_eq!(found("a", r#"{"a" :"x","b":[{"c":3}]}"#), Some(r#""x""#));
        assert_eq!(found("a", r#"{"a":{"b":[1]}}"#), Some(r#"{"b":[1]}"#));
        assert_eq!(found("", r#"{"":1}"#), Some("1"));
        assert_eq!(found("a", r#"{"b":"aa"}"#), Some(""));
    }

    #[test]
    fn what_may_be_something_else_takes_a_walk() {
        for text in [
            r#"{"b":{"a":1}}"#,
            r#"{"b":[],"a":1}"#,
            r#"{"a":1,"a":2}"#,
            r#"{"a":1,"b":"a"}"#,
            r#"{"b":"a"}"#,
            r#"{"a":1,"\u0061":2}"#,
            r#"{"b":[],"\u0061":2}"#,
            r#" {"a":1}"#,
            r#"{"a":1"#,
            r#"{"a":}"#,
            r#"{"a":1 2}"#,
        ] {
            assert_eq!(found("a", text), None, "{text}");
        }
        assert_eq!(found(",", r#"{"a":"b","c":1}"#), None);
        assert_eq!(found("a\":1,\"b", r#"{"a":1,"b":2}"#), None);
    }
}
