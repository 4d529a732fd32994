//! `DocumentWriter`: serializes stored entities as query results. The stored JSON is copied, never parsed.
//!
//! ```text
//! {"age": 31}   ->   {"_key":"alice","_id":"users/alice","_rev":"7","age": 31}
//! ```

use std::io::Write;

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;

use super::header::{self, Entity};
use super::walk::after_blanks;
use crate::objects::{self, reserve};

const UUID_BYTES: usize = 16;
const DIGITS: &[u8; 16] = b"0123456789abcdef";
/// The maximum size of the system attributes, excluding the collection and the entity's name.
const SYSTEM_BYTES_MAX: usize = 160;
const ESCAPE_BYTES_MAX: usize = 6;

/// Writes the entities of one collection.
#[pyclass(frozen, module = "themis_native")]
pub struct DocumentWriter {
    /// Escaped.
    collection: Vec<u8>,
    opened: Py<PyAny>,
}

#[pymethods]
impl DocumentWriter {
    #[new]
    fn new(collection: &str, opened: Py<PyAny>) -> Self {
        let mut escaped = Vec::new();
        escape(collection.as_bytes(), &mut escaped);
        DocumentWriter {
            collection: escaped,
            opened,
        }
    }

    /// Write one entity.
    fn one(&self, key: &[u8], stored: &Bound<'_, PyBytes>) -> PyResult<Py<PyAny>> {
        let mut text = Vec::new();
        self.write(key, stored, &mut text)?;
        objects::bytes(stored.py(), &text)
    }

    /// Write several entities, separated by commas.
    fn joined(
        &self,
        py: Python<'_>,
        keys: Vec<Bound<'_, PyBytes>>,
        stored: Vec<Bound<'_, PyBytes>>,
    ) -> PyResult<Py<PyAny>> {
        if keys.len() != stored.len() {
            return Err(PyValueError::new_err("there must be a key for each entity"));
        }
        let mut text = Vec::new();
        let size = stored.iter().map(|one| one.as_bytes().len() + SYSTEM_BYTES_MAX);
        reserve(&mut text, size.sum())?;
        for (key, stored) in keys.iter().zip(&stored) {
            self.write(key.as_bytes(), stored, &mut text)?;
            text.push(b',');
        }
        text.pop();
        objects::bytes(py, &text)
    }
}

impl DocumentWriter {
    fn write(&self, key: &[u8], stored: &Bound<'_, PyBytes>, text: &mut Vec<u8>) -> PyResult<()> {
        let uuid = key
            .last_chunk()
            .ok_or_else(|| PyValueError::new_err("a key must end with a uuid"))?;
        if let Some(entity) = header::entity_of(stored.as_bytes()) {
            return write(&self.collection, uuid, &entity, text);
        }
        let (version, name, at): (u64, String, usize) = self.opened.bind(stored.py()).call1((stored,))?.extract()?;
        let entity = Entity {
            version,
            name: name.as_bytes(),
            document: stored.as_bytes().get(at..).unwrap_or_default(),
        };
        write(&self.collection, uuid, &entity, text)
    }
}

fn write(collection: &[u8], uuid: &[u8; UUID_BYTES], entity: &Entity<'_>, text: &mut Vec<u8>) -> PyResult<()> {
    let document = entity.document;
    let Some([b'{', members @ ..]) = document.get(after_blanks(document, 0)..) else {
        return Err(PyValueError::new_err("a stored document is not an object"));
    };
    let members = members.get(after_blanks(members, 0)..).unwrap_or_default();
    let before = SYSTEM_BYTES_MAX + collection.len() + 2 * ESCAPE_BYTES_MAX * entity.name.len();
    reserve(text, before + members.len())?;
    text.extend_from_slice(br#"{"_key":""#);
    let key_begins = text.len();
    if entity.name.is_empty() {
        write_uuid(uuid, text);
    } else {
        escape(entity.name, text);
    }
    let key = key_begins..text.len();
    text.extend_from_slice(br#"","_id":""#);
    text.extend_from_slice(collection);
    text.push(b'/');
    text.extend_from_within(key);
    write!(text, r#"","_rev":"{}""#, entity.version)?;
    if !members.starts_with(b"}") {
        text.push(b',');
    }
    text.extend_from_slice(members);
    Ok(())
}

fn write_uuid(uuid: &[u8; UUID_BYTES], text: &mut Vec<u8>) {
    for (at, byte) in uuid.iter().enumerate() {
        if matches!(at, 4 | 6 | 8 | 10) {
            text.push(b'-');
        }
        text.extend_from_slice(&digits(*byte));
    }
}

fn escape(plain: &[u8], text: &mut Vec<u8>) {
    for &byte in plain {
        match byte {
            b'"' | b'\\' => text.extend_from_slice(&[b'\\', byte]),
            ..b' ' => {
                text.extend_from_slice(br"\u00");
                text.extend_from_slice(&digits(byte));
            }
            _ => text.push(byte),
        }
    }
}

fn digits(byte: u8) -> [u8; 2] {
    [DIGITS[usize::from(byte >> 4)], DIGITS[usize::from(byte & 15)]]
}
