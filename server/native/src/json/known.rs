//! The Python objects of values that come again and again, found by the text of the value.

use std::ops::Range;

use pyo3::exceptions::PyMemoryError;
use pyo3::prelude::*;

use super::eights::word;

const WORDS: usize = 3;
/// So many values are known at a time; which place one takes is up to its text.
const PLACES_BITS: u32 = 12;

/// The text of a short value.
#[derive(Clone, Copy, PartialEq)]
pub struct Key {
    words: [u64; WORDS],
    length: usize,
}

impl Key {
    /// Return the key of a value in a document; None if it is too long.
    #[inline(always)]
    pub fn of(document: &[u8], value: &Range<usize>) -> Option<Self> {
        let length = value.end - value.start;
        if length > WORDS * 8 {
            return None;
        }
        let mut words = [0; WORDS];
        for (number, found) in words.iter_mut().enumerate() {
            if length > number * 8 {
                *found = word(document, value.start + number * 8, length - number * 8);
            }
        }
        Some(Key { words, length })
    }

    fn place(&self) -> usize {
        let mixed = self.words.iter().fold(self.length as u64, |mixed, word| {
            (mixed.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
        });
        (mixed >> (u64::BITS - PLACES_BITS)) as usize
    }
}

/// Whether a value passes the test of its attribute.
#[derive(Clone, Copy, PartialEq)]
pub enum Verdict {
    Unknown,
    Passes,
    Fails,
}

pub struct Known {
    key: Key,
    pub value: Py<PyAny>,
    pub verdict: Verdict,
}

/// The values that are known of one attribute.
pub struct Memory(Vec<Option<Known>>);

impl Memory {
    pub fn new() -> PyResult<Self> {
        let mut places = Vec::new();
        let count = 1 << PLACES_BITS;
        places
            .try_reserve_exact(count)
            .map_err(|error| PyMemoryError::new_err(error.to_string()))?;
        places.resize_with(count, || None);
        Ok(Memory(places))
    }

    /// Return a value if it is known.
    #[inline(always)]
    pub fn find(&mut self, key: &Key) -> Option<&mut Known> {
        self.0.get_mut(key.place())?.as_mut().filter(|known| known.key == *key)
    }

    /// Know a value from now on, and forget the one whose place it takes.
    pub fn add(&mut self, key: Key, value: Py<PyAny>) {
        if let Some(place) = self.0.get_mut(key.place()) {
            let verdict = Verdict::Unknown;
            *place = Some(Known { key, value, verdict });
        }
    }
}
