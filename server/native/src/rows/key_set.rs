//! `KeySet`: a hash set of AQL values, which holds only their normalized keys.

use std::hash::BuildHasher;

use hashbrown::{DefaultHashBuilder, HashTable};
use pyo3::exceptions::PyMemoryError;
use pyo3::prelude::*;

use super::bytes::{put_sized, ByteReader};
use super::key;

const LENGTH_BYTES_MAX: usize = 10;
/// The first capacities, which spare a small set several steps of growth.
const KEYS_MIN: usize = 28;
const BYTES_MIN: usize = 512;
const RECENT_MAX: usize = 448;
const OFFSET_BYTES: usize = 5;

/// Where a key is. It has the hash, so that the table grows without reading keys in random order.
#[derive(Clone, Copy)]
struct Entry {
    hash: [u8; 4],
    offset: [u8; OFFSET_BYTES],
}

impl Entry {
    fn new(hash: u64, offset: usize) -> Self {
        let [offset @ .., _, _, _] = (offset as u64).to_le_bytes();
        Entry {
            hash: (hash as u32).to_le_bytes(),
            offset,
        }
    }

    /// The table uses both the lowest and the highest bits.
    fn hash(&self) -> u64 {
        u64::from(u32::from_le_bytes(self.hash)) * (1 << 32 | 1)
    }

    fn offset(&self) -> usize {
        let mut bytes = [0; 8];
        bytes[..OFFSET_BYTES].copy_from_slice(&self.offset);
        u64::from_le_bytes(bytes) as usize
    }
}

#[pyclass(module = "themis_native")]
#[derive(Default)]
pub struct KeySet {
    table: HashTable<Entry>,
    /// A write buffer: the cache misses of a large table overlap if entries are inserted together.
    recent: HashTable<Entry>,
    keys: Vec<u8>,
    hasher: DefaultHashBuilder,
    probe: Vec<u8>,
    is_frozen: bool,
}

#[pymethods]
impl KeySet {
    #[new]
    fn new() -> Self {
        Self::default()
    }

    fn __len__(&self) -> usize {
        self.table.len() + self.recent.len()
    }

    #[pyo3(signature = (value, /))]
    fn add(&mut self, value: &Bound<'_, PyAny>) -> PyResult<bool> {
        self.probe.clear();
        key::write(&mut self.probe, value, false)?;
        let entry = Entry::new(self.hasher.hash_one(self.probe.as_slice()), self.keys.len());
        let is_equal =
            |other: &Entry| other.hash == entry.hash && ByteReader(&self.keys[other.offset()..]).sized() == self.probe;
        let is_new = [&self.table, &self.recent]
            .iter()
            .all(|table| table.find(entry.hash(), is_equal).is_none());
        if is_new && !self.is_frozen {
            self.reserve().ok_or_else(|| PyMemoryError::new_err(()))?;
            self.recent.insert_unique(entry.hash(), entry, Entry::hash);
            put_sized(&mut self.keys, &self.probe)?;
        }
        Ok(is_new)
    }

    fn freeze(&mut self) {
        self.is_frozen = true;
    }

    fn clear(&mut self) {
        *self = Self::default();
    }
}

impl KeySet {
    /// Make room for the probe key; None if there is no memory.
    fn reserve(&mut self) -> Option<()> {
        let needed = self.probe.len() + LENGTH_BYTES_MAX;
        if self.keys.capacity() - self.keys.len() < needed {
            // Not doubled, because spare capacity counts against the query's memory limit.
            self.keys
                .try_reserve_exact(needed + BYTES_MIN.max(self.keys.len() / 4))
                .ok()?;
        }
        if self.recent.len() == RECENT_MAX {
            self.table.try_reserve(RECENT_MAX, Entry::hash).ok()?;
            for entry in self.recent.drain() {
                self.table.insert_unique(entry.hash(), entry, Entry::hash);
            }
        }
        let more = if self.recent.is_empty() { KEYS_MIN } else { 1 };
        self.recent.try_reserve(more, Entry::hash).ok()
    }
}
