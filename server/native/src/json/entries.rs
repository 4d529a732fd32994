//! `EntryWriter`: the fast path of secondary index maintenance, for attributes with scalar values.
//!
//! The key encoding must match `themis_server.indexes.secondary.key_encoding`, which handles all other values.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict};

use super::decimals::is_short;
use super::literal::{self, Literal};
use super::{AttributeReader, Document};
use crate::times;

const BYTES_MAX: usize = 1024;
const SIGN: u64 = 1 << 63;

/// An index: its key prefix, its attribute numbers, whether it is sparse, and whether it has the legacy format.
type Index = (Vec<u8>, Vec<usize>, bool, bool);

/// Writes the entries of some indexes of one collection.
#[pyclass(frozen, module = "themis_native")]
pub struct EntryWriter {
    reader: Py<AttributeReader>,
    indexes: Vec<Index>,
}

#[pymethods]
impl EntryWriter {
    #[new]
    fn new(reader: Py<AttributeReader>, indexes: Vec<Index>) -> PyResult<Self> {
        let mut used = indexes.iter().flat_map(|(_, attributes, ..)| attributes);
        if used.any(|&attribute| attribute >= reader.get().names.count()) {
            return Err(PyValueError::new_err(
                "an index refers to an attribute that the reader does not read",
            ));
        }
        Ok(EntryWriter { reader, indexes })
    }

    /// Add the deleted and inserted keys to `pending`. Returns false, adding nothing, if a value is not simple.
    fn write(
        &self,
        uuid: &[u8],
        before: Option<&[u8]>,
        after: Option<&[u8]>,
        pending: &Bound<'_, PyDict>,
    ) -> PyResult<bool> {
        let (Some(old_values), Some(new_values)) = (self.values(before), self.values(after)) else {
            return Ok(false);
        };
        let py = pending.py();
        let (mut old, mut new) = (Vec::with_capacity(64), Vec::with_capacity(64));
        for index in &self.indexes {
            key(index, &old_values, uuid, &mut old);
            key(index, &new_values, uuid, &mut new);
            if old != new && !old.is_empty() {
                pending.set_item(PyBytes::new(py, &old), py.None())?;
            }
            if old != new && !new.is_empty() {
                pending.set_item(PyBytes::new(py, &new), PyBytes::new(py, b""))?;
            }
        }
        Ok(true)
    }
}

impl EntryWriter {
    /// Return an entity's attribute values (empty if there is no entity); None if one is not simple.
    fn values<'s>(&self, stored: Option<&'s [u8]>) -> Option<Vec<Literal<'s>>> {
        let Some(stored) = stored else {
            return Some(Vec::new());
        };
        let (reader, mut document) = (self.reader.get(), Document::default());
        let text = reader.open(stored, &mut document)?;
        let value = |attribute| match text.get(reader.place(text, &mut document, attribute)?)? {
            [] => Some(Literal::Null),
            written => literal::read(written).filter(|one| !matches!(one, Literal::Float(_)) || is_short(written)),
        };
        (0..reader.names.count()).map(value).collect()
    }
}

/// Build an entity's key in an index; empty if it has no entry.
fn key((prefix, attributes, is_sparse, is_legacy): &Index, values: &[Literal<'_>], uuid: &[u8], key: &mut Vec<u8>) {
    key.clear();
    if values.is_empty() || (*is_sparse && attributes.iter().any(|&at| values[at] == Literal::Null)) {
        return;
    }
    key.extend_from_slice(prefix);
    for &attribute in attributes {
        sortable(&values[attribute], *is_legacy, key);
    }
    key.extend_from_slice(uuid);
}

fn sortable(value: &Literal<'_>, is_legacy: bool, key: &mut Vec<u8>) {
    match *value {
        Literal::Null => key.push(2),
        Literal::Bool(value) => key.push(3 + u8::from(value)),
        Literal::Integer(value) => number(value as f64, key),
        Literal::Float(value) => number(value, key),
        Literal::Text(text) => {
            let time = if is_legacy { None } else { times::key(text) };
            let text = time.as_ref().map_or(text, times::Text::as_bytes);
            let end = key.len() + BYTES_MAX;
            key.push(6);
            key.extend_from_slice(&text[..text.len().min(BYTES_MAX)]); // without escapes it has no 00
            key.extend_from_slice(&[0, 1]);
            key.truncate(end);
        }
    }
}

fn number(value: f64, key: &mut Vec<u8>) {
    let bits = (value + 0.0).to_bits(); // -0 is 0
    key.push(5);
    key.extend_from_slice(&(if bits & SIGN == 0 { bits ^ SIGN } else { !bits }).to_be_bytes());
}
