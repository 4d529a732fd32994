//! Finds a member by substring search in a document without escapes, which is much faster than walking all members.
//!
//! Without escapes, a quoted name can only occur as a whole string. If it occurs once, followed by a colon and before
//! any nested value, it is the member. All other cases are left to the walk.

use std::ops::Range;

use memchr::{memchr, memchr3, memmem::Finder};

use super::walk::{after_blanks, behind, value_end};

/// With more names than these a walk is faster.
const NAMES_MAX: usize = 8;
/// The text between two strings starts with one of these, so a searched name must not.
const BETWEEN: [char; 8] = [',', ':', ']', '}', ' ', '\t', '\n', '\r'];

/// Names in quotes.
pub struct Search(Vec<Finder<'static>>);

impl Search {
    /// Build the searchers; None if substring search cannot find these names.
    pub fn new(names: &[String]) -> Option<Self> {
        let is_clear = |name: &String| !name.contains('"') && !name.starts_with(BETWEEN);
        if names.len() > NAMES_MAX || !names.iter().all(is_clear) {
            return None;
        }
        let quoted = names.iter().map(|name| format!("\"{name}\""));
        Some(Search(quoted.map(|name| Finder::new(&name).into_owned()).collect()))
    }

    /// Return the byte range of an attribute's value, empty if it is absent; None if a walk is needed.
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

/// Return the length of a document's prefix without nesting; None if it has escapes or is not an object.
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
