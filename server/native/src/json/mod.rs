//! `AttributeReader`: reads selected attributes of stored entities without decoding the rest.
//!
//! ```text
//! stored form -> header -> walk -> value_cache: an existing object
//!                  |        |        -> literal: a new object
//!                  |        |                 -> `decode`, for nested, escaped or very large values, and decimals
//!                  +--------+-> `otherwise`, the fallback for entities that this reader does not support
//! ```

mod decimals;
mod entries;
mod floats;
mod header;
mod literal;
mod samples;
mod scaled;
mod scan;
mod search;
mod swar;
mod validate;
pub mod value_cache;
mod walk;
mod writer;

use std::ops::Range;

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyTuple};

use crate::objects;
pub use decimals::{may_have_long_decimal, DecimalOperator, Decimals};
pub use entries::EntryWriter;
use literal::Literal;
pub use samples::read_samples;
pub use scan::AttributeScan;
use search::Search;
pub use validate::is_ordinary_document;
use walk::{walk, Names};
pub use writer::DocumentWriter;

/// Reads some attributes of stored entities.
#[pyclass(frozen, module = "themis_native")]
pub struct AttributeReader {
    names: Names,
    search: Option<Search>,
    /// None: values are returned as raw JSON.
    decode: Option<Py<PyAny>>,
    /// Other decoders for some attributes, by position.
    overrides: Vec<(usize, Py<PyAny>)>,
    otherwise: Py<PyAny>,
}

/// The parse state of the current document.
#[derive(Default)]
struct Document {
    /// The length of the prefix without nesting; None if the document needs a walk.
    flat: Option<usize>,
    is_walked: bool,
    /// The byte range of each value, after a walk; empty if the attribute is absent.
    places: Vec<Range<usize>>,
}

#[pymethods]
impl AttributeReader {
    #[new]
    #[pyo3(signature = (names, decode, otherwise, overrides = Vec::new()))]
    fn new(
        names: Vec<String>,
        decode: Option<Py<PyAny>>,
        otherwise: Py<PyAny>,
        overrides: Vec<(usize, Py<PyAny>)>,
    ) -> Self {
        let search = Search::new(&names);
        let names = Names::new(names);
        AttributeReader {
            names,
            search,
            decode,
            overrides,
            otherwise,
        }
    }

    /// Read one entity.
    fn row<'py>(&self, stored: &Bound<'py, PyBytes>) -> PyResult<Bound<'py, PyTuple>> {
        let py = stored.py();
        let mut document = Document::default();
        let mut values = Vec::with_capacity(self.names.count());
        let text = self.open(stored.as_bytes(), &mut document);
        for attribute in 0..self.names.count() {
            let Some(text) = text.and_then(|text| text.get(self.place(text, &mut document, attribute)?)) else {
                return objects::tuple(py, self.read_otherwise(stored)?);
            };
            values.push(self.make(py, attribute, text)?);
        }
        objects::tuple(py, values)
    }

    /// Start a scan over many entities.
    #[pyo3(signature = (tests = Vec::new(), among = Vec::new()))]
    fn scan(slf: Py<Self>, tests: Vec<(usize, Py<PyAny>)>, among: Vec<(usize, Py<PyAny>)>) -> PyResult<AttributeScan> {
        AttributeScan::new(slf, tests, among)
    }
}

impl AttributeReader {
    /// Start reading an entity: return its JSON, or None if it needs the fallback.
    #[inline(always)]
    fn open<'s>(&self, stored: &'s [u8], document: &mut Document) -> Option<&'s [u8]> {
        let text = header::document_of(stored)?;
        document.flat = self.search.as_ref().and_then(|_| search::flat(text));
        document.is_walked = false;
        Some(text)
    }

    /// Return the byte range of an attribute's value; None if the entity needs the fallback.
    #[inline(always)]
    fn place(&self, text: &[u8], document: &mut Document, attribute: usize) -> Option<Range<usize>> {
        if !document.is_walked {
            if let (Some(search), Some(flat)) = (&self.search, document.flat) {
                if let Some(place) = search.find(text, flat, attribute) {
                    return Some(place);
                }
            }
            document.places.clear();
            document.places.resize(self.names.count(), 0..0);
            walk(text, &self.names, &mut document.places)?;
            document.is_walked = true;
        }
        document.places.get(self.names.first(attribute)).cloned()
    }

    fn read_otherwise(&self, stored: &Bound<'_, PyBytes>) -> PyResult<Vec<Py<PyAny>>> {
        let values: Vec<Py<PyAny>> = self.otherwise.bind(stored.py()).call1((stored,))?.extract()?;
        if values.len() != self.names.count() {
            return Err(PyValueError::new_err("there must be a value for each name"));
        }
        Ok(values)
    }

    /// Build a Python object from a value's JSON, which is empty if the attribute is absent.
    fn make(&self, py: Python<'_>, attribute: usize, text: &[u8]) -> PyResult<Py<PyAny>> {
        let Some(decode) = &self.decode else {
            return objects::bytes(py, if text.is_empty() { b"null" } else { text });
        };
        if text.is_empty() {
            return Ok(py.None());
        }
        if let Some((value, [])) = floats::read(text) {
            return objects::float(py, value);
        }
        match literal::read(text) {
            None | Some(Literal::Float(_)) => match floats::read_array(py, text)? {
                Some(list) => Ok(list.into_any().unbind()),
                None => {
                    let own = self.overrides.iter().find(|(at, _)| *at == attribute);
                    let decode = own.map_or(decode, |(_, decode)| decode);
                    decode.call1(py, (objects::bytes(py, text)?,))
                }
            },
            Some(value) => value.object(py),
        }
    }
}
