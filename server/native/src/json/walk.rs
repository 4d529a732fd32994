//! Locates members of a JSON object by walking its top level.
//!
//! The document was validated when it was written, so skipped values are not validated again. Unsupported input, such
//! as escaped names, and invalid input are left to a full decoder.

use std::ops::Range;

use super::swar::{below, closing, equal, find, opening};

/// The names of the members that are looked for.
pub struct Names {
    names: Vec<Box<[u8]>>,
    /// For each name, where it first occurs: a walk fills only that place.
    firsts: Vec<usize>,
    /// A bitmap of the name lengths; the last bit stands for all longer ones.
    lengths: u64,
}

impl Names {
    pub fn new(names: Vec<String>) -> Self {
        let names: Vec<Box<[u8]>> = names.into_iter().map(|name| name.into_bytes().into()).collect();
        let lengths = names.iter().fold(0, |lengths, name| lengths | Self::bit(name));
        let firsts = names
            .iter()
            .map(|name| names.iter().take_while(|other| *other != name).count())
            .collect();
        Names { names, firsts, lengths }
    }

    pub fn first(&self, place: usize) -> usize {
        self.firsts[place]
    }

    pub fn count(&self) -> usize {
        self.names.len()
    }

    fn bit(name: &[u8]) -> u64 {
        1 << name.len().min(63)
    }

    #[inline(always)]
    fn place(&self, name: &[u8]) -> Option<usize> {
        if self.lengths & Self::bit(name) == 0 {
            return None;
        }
        self.names.iter().position(|known| **known == *name)
    }
}

/// Store in `found` the byte range of each name's last value; entries of absent names are unchanged. None: the document
/// is not supported.
pub fn walk(text: &[u8], names: &Names, found: &mut [Range<usize>]) -> Option<()> {
    members(text, |name, value| {
        if let Some(place) = names.place(name) {
            *found.get_mut(place)? = value;
        }
        Some(())
    })
}

/// Call `take` with the name and value range of each member. Returns None if the input is unsupported or `take` does.
#[inline(always)]
pub fn members<'t>(text: &'t [u8], mut take: impl FnMut(&'t [u8], Range<usize>) -> Option<()>) -> Option<()> {
    let mut at = behind(text, 0, b'{')?;
    if text.get(at) == Some(&b'}') {
        return ends(text, at + 1);
    }
    loop {
        if *text.get(at)? != b'"' {
            return None;
        }
        let name_end = find(text, at + 1, |word| equal(word, b'"') | equal(word, b'\\'))?;
        let name = text.get(at + 1..name_end)?;
        if text.get(name_end) != Some(&b'"') {
            return None;
        }
        let start = behind(text, name_end + 1, b':')?;
        let end = value_end(text, start)?;
        take(name, start..end)?;
        at = match after_blanks(text, end) {
            comma if text.get(comma) == Some(&b',') => after_blanks(text, comma + 1),
            brace => return ends(text, behind(text, brace, b'}')?),
        };
    }
}

pub fn value_end(text: &[u8], at: usize) -> Option<usize> {
    match *text.get(at)? {
        b'"' => string_end(text, at + 1),
        b'{' | b'[' => nested_end(text, at + 1),
        _ => {
            let ending = |word| equal(word, b',') | equal(word, b'}') | below(word, b' ' + 1);
            find(text, at, ending).filter(|end| *end > at)
        }
    }
}

fn string_end(text: &[u8], mut at: usize) -> Option<usize> {
    loop {
        at = find(text, at, |word| equal(word, b'"') | equal(word, b'\\'))?;
        if text.get(at) == Some(&b'"') {
            return Some(at + 1);
        }
        at += 2;
    }
}

/// Skip what is nested, however deeply.
fn nested_end(text: &[u8], mut at: usize) -> Option<usize> {
    let mut depth = 1_usize;
    while depth > 0 {
        at = 1 + find(text, at, |word| equal(word, b'"') | opening(word) | closing(word))?;
        match text.get(at - 1)? {
            b'"' => at = string_end(text, at)?,
            b'{' | b'[' => depth += 1,
            _ => depth -= 1,
        }
    }
    Some(at)
}

/// Skip `byte` and the whitespace around it; return the next offset.
#[inline(always)]
pub fn behind(text: &[u8], at: usize, byte: u8) -> Option<usize> {
    let at = after_blanks(text, at);
    (*text.get(at)? == byte).then(|| after_blanks(text, at + 1))
}

#[inline(always)]
pub fn after_blanks(text: &[u8], mut at: usize) -> usize {
    while let Some(b' ' | b'\t' | b'\n' | b'\r') = text.get(at) {
        at += 1;
    }
    at
}

fn ends(text: &[u8], at: usize) -> Option<()> {
    (after_blanks(text, at) == text.len()).then_some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(text: &str) -> Option<[&str; 2]> {
        let names = Names::new(vec!["a".into(), "long".into()]);
        let mut found = [0..0, 0..0];
        walk(text.as_bytes(), &names, &mut found)?;
        Some(found.map(|range| &text[range]))
    }

    #[test]
    fn values_are_found_wherever_they_stand() {
        assert_eq!(found("{}"), Some(["", ""]));
        assert_eq!(found(r#"{"a":1,"long":"x"}"#), Some(["1", r#""x""#]));
        assert_eq!(
            found(" {\n\"long\" :\t[1, {\"a\":2}] , \"a\" : null }\r"),
            Some(["null", r#"[1, {"a":2}]"#])
        );
        assert_eq!(
            found(r#"{"b":{"a":1,"c":"}\"]"},"ä":"a\\","a":-1.5e3}"#),
            Some(["-1.5e3", ""])
        );
    }

    #[test]
    fn the_last_of_a_name_counts() {
        assert_eq!(found(r#"{"a":1,"a":[2],"a":3,"b":4}"#), Some(["3", ""]));
    }

    #[test]
    fn what_is_not_for_this_walk_is_left_alone() {
        for text in [
            "",
            "{",
            "[]",
            "1",
            "null",
            "{}x",
            "{\"a\"}",
            "{\"a\":}",
            "{\"a\":1",
            "{\"a\":1,}",
            "{\"a\":1,,\"b\":2}",
            "{\"a\":\"1}",
            "{\"a\":\"\\\"}",
            "{\"a\":[1}",
            "{\"a\":1 2}",
            "{a:1}",
            "{\"a\":1}}",
            "{\"\\u0061\":1}",
        ] {
            assert_eq!(found(text), None, "{text}");
        }
    }

    #[test]
    fn whatever_the_bytes_are_it_stays_within_them() {
        let names = Names::new(vec!["a".into(), "".into()]);
        let alphabet = b"{}[]\":,\\a1 \xff";
        let mut seed = 7_u64;
        for _ in 0..200_000 {
            let text: Vec<u8> = (0..seed % 23)
                .map(|_| {
                    seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                    alphabet[(seed >> 33) as usize % alphabet.len()]
                })
                .collect();
            seed = seed.wrapping_add(0x9e37_79b9_7f4a_7c15);
            let mut found = [0..0, 0..0];
            if walk(&text, &names, &mut found).is_some() {
                assert!(found.iter().all(|range| text.get(range.clone()).is_some()));
            }
        }
    }
}
