//! SWAR (SIMD within a register) byte search, eight bytes at a time.
//!
//! A match is marked by the high bit of its byte in the word. The lowest mark is always correct; marks above it may be
//! false positives caused by a borrow.

const ONES: u64 = 0x0101_0101_0101_0101;
const HIGHS: u64 = 0x8080_8080_8080_8080;
const CASES: u64 = 0x2020_2020_2020_2020;

/// Mark the bytes that are below a limit of at most 0x80.
#[inline(always)]
pub const fn below(word: u64, limit: u8) -> u64 {
    word.wrapping_sub(ONES * limit as u64) & !word & HIGHS
}

/// Mark the bytes that are `byte`.
#[inline(always)]
pub const fn equal(word: u64, byte: u8) -> u64 {
    below(word ^ (ONES * byte as u64), 1)
}

/// Mark the bytes that are not decimal digits.
#[inline(always)]
pub const fn non_digit(word: u64) -> u64 {
    let values = word ^ (ONES * b'0' as u64);
    ((values & !HIGHS).wrapping_add(ONES * (0x80 - 10)) | values) & HIGHS
}

/// Mark opening brackets and braces, which differ in one bit.
#[inline(always)]
pub const fn opening(word: u64) -> u64 {
    equal(word | CASES, b'{')
}

/// Mark brackets and braces that close.
#[inline(always)]
pub const fn closing(word: u64) -> u64 {
    equal(word | CASES, b'}')
}

/// Return the offset of the first marked byte at or after `at`.
#[inline(always)]
pub fn find(text: &[u8], mut at: usize, mark: impl Fn(u64) -> u64) -> Option<usize> {
    loop {
        let rest = text.get(at..)?;
        let (word, is_last) = match rest.first_chunk() {
            Some(eight) => (u64::from_le_bytes(*eight), false),
            None => (padded(rest), true),
        };
        let marks = mark(word);
        if marks != 0 {
            at += marks.trailing_zeros() as usize / 8;
            return (at < text.len()).then_some(at);
        }
        if is_last {
            return None;
        }
        at += 8;
    }
}

/// Load up to eight bytes at `at`, at most `length`, as a zero-padded word.
#[inline(always)]
pub fn word(text: &[u8], at: usize, length: usize) -> u64 {
    let rest = text.get(at..).unwrap_or_default();
    let word = match rest.first_chunk() {
        Some(eight) => u64::from_le_bytes(*eight),
        None => padded(rest),
    };
    match length {
        8.. => word,
        _ => word & ((1 << (8 * length)) - 1),
    }
}

#[cold]
fn padded(rest: &[u8]) -> u64 {
    rest.iter().rev().fold(0, |word, byte| word << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_any_byte_at_any_offset() {
        for byte in 0..=255 {
            for length in 0..20 {
                for place in 0..length {
                    let mut text = vec![byte ^ 1; length];
                    text[place] = byte;
                    assert_eq!(find(&text, 0, |word| equal(word, byte)), Some(place));
                    assert_eq!(find(&text, place + 1, |word| equal(word, byte)), None);
                }
            }
        }
    }

    #[test]
    fn marks_match_their_predicates() {
        for byte in 0..=255_u8 {
            let only = |mark: fn(u64) -> u64| find(&[byte], 0, mark).is_some();
            assert_eq!(only(|word| below(word, 0x21)), byte <= b' ');
            assert_eq!(only(opening), b"[{".contains(&byte));
            assert_eq!(only(closing), b"]}".contains(&byte));
        }
    }

    #[test]
    fn a_word_is_truncated_to_its_length() {
        let text = b"abcdefghij";
        assert_eq!(word(text, 0, 3).to_le_bytes(), *b"abc\0\0\0\0\0");
        assert_eq!(word(text, 2, 9).to_le_bytes(), *b"cdefghij");
        assert_eq!(word(text, 6, 8).to_le_bytes(), *b"ghij\0\0\0\0");
        assert_eq!((word(text, 10, 8), word(text, 11, 8), word(text, 0, 0)), (0, 0, 0));
    }
}
