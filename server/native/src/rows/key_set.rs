//! `KeySet`: a hash set of AQL values, which holds only their normalized keys.

use std::hash::BuildHasher;

use hashbrown::{DefaultHashBuilder, HashTable};
use pyo3::exceptions::PyMemoryError;
use pyo3::prelude::*;

use super::bytes::{put_sized, Reader};
use super::key;

const LENGTH_BYTES_MAX: usize = 10;
/// The first capacities, which spare a small set several steps of growth.
const KEYS_MIN: usize = 28;
const BYTES_MIN: usize = 512;

#[pyclass(module = "themis_native")]
#[derive(Default)]
pub struct KeySet {
    /// The offset of each key in `keys`.
    table: HashTable<usize>,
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
        self.table.len()
    }

    #[pyo3(signature = (value, /))]
    fn add(&mut self, value: &Bound<'_, PyAny>) -> PyResult<bool> {
        self.probe.clear();
        key::write(&mut self.probe, value, false)?;
        let hash = self.hasher.hash_one(self.probe.as_slice());
        let is_equal = |&offset: &usize| Reader(&self.keys[offset..]).sized() == self.probe;
        let is_new = self.table.find(hash, is_equal).is_none();
        if is_new && !self.is_frozen {
            self.reserve().ok_or_else(|| PyMemoryError::new_err(()))?;
            self.table.insert_unique(hash, self.keys.len(), no_rehash);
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
        if self.table.len() == self.table.capacity() {
            // The table's own rehash would read the keys in random order.
            let mut grown = HashTable::new();
            grown
                .try_reserve((2 * self.table.len()).max(KEYS_MIN), no_rehash)
                .ok()?;
            let mut rest = Reader(&self.keys);
            while !rest.0.is_empty() {
                let offset = self.keys.len() - rest.0.len();
                grown.insert_unique(self.hasher.hash_one(rest.sized()), offset, no_rehash);
            }
            self.table = grown;
        }
        Some(())
    }
}

fn no_rehash(_: &usize) -> u64 {
    unreachable!("the table is empty or has room")
}
