//! A direct-mapped cache of Python objects for recurring values, keyed by their JSON text.

use std::ops::Range;

use pyo3::exceptions::PyMemoryError;
use pyo3::prelude::*;

use super::swar::word;

const WORDS: usize = 3;
/// The base-2 logarithm of the number of cache slots.
const SLOT_BITS: u32 = 12;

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

    fn slot(&self) -> usize {
        let mixed = self.words.iter().fold(self.length as u64, |mixed, word| {
            (mixed.rotate_left(23) ^ word).wrapping_mul(0x9e37_79b9_7f4a_7c15)
        });
        (mixed >> (u64::BITS - SLOT_BITS)) as usize
    }
}

/// The cached result of the attribute's predicates for a value.
#[derive(Clone, Copy, PartialEq)]
pub enum Verdict {
    Unknown,
    Passes,
    Fails,
}

pub struct CachedValue {
    key: Key,
    pub value: Py<PyAny>,
    pub verdict: Verdict,
}

/// The value cache of one attribute.
pub struct ValueCache(Vec<Option<CachedValue>>);

impl ValueCache {
    pub fn new() -> PyResult<Self> {
        let mut slots = Vec::new();
        let count = 1 << SLOT_BITS;
        slots
            .try_reserve_exact(count)
            .map_err(|error| PyMemoryError::new_err(error.to_string()))?;
        slots.resize_with(count, || None);
        Ok(ValueCache(slots))
    }

    /// Look up a value.
    #[inline(always)]
    pub fn find(&mut self, key: &Key) -> Option<&mut CachedValue> {
        self.0.get_mut(key.slot())?.as_mut().filter(|cached| cached.key == *key)
    }

    /// Insert a value, evicting the one in its slot.
    pub fn add(&mut self, key: Key, value: Py<PyAny>) {
        if let Some(slot) = self.0.get_mut(key.slot()) {
            let verdict = Verdict::Unknown;
            *slot = Some(CachedValue { key, value, verdict });
        }
    }
}
