//! Segments, the units of a sorted run: Python tuples of packed records, and the objects that the last one refers to.
//!
//! A record is a key and a payload, each after its length. One with references ends its segment, because their size is
//! unknown here; the caller, which pickles segments, can then bound its blocks.

use pyo3::prelude::*;
use pyo3::types::PyTuple;

use super::bytes::ByteReader;
use crate::objects;

pub struct Record<'a> {
    pub key: &'a [u8],
    pub payload: &'a [u8],
    pub whole: &'a [u8],
}

impl<'a> Record<'a> {
    /// Read the first record of some.
    #[inline(always)]
    pub fn first(records: &'a [u8]) -> Self {
        let mut reader = ByteReader(records);
        let (key, payload) = (reader.sized(), reader.sized());
        let whole = &records[..records.len() - reader.0.len()];
        Record { key, payload, whole }
    }
}

pub fn segment<'py>(py: Python<'py>, records: &[u8], references: Option<Py<PyTuple>>) -> PyResult<Bound<'py, PyTuple>> {
    let references = references.unwrap_or_else(|| PyTuple::empty(py).unbind());
    let members = [objects::bytes(py, records)?, references.into_any()];
    objects::tuple(py, members)
}
