//! `AttributeReader`: some attributes of stored entities, read without decoding the rest.
//!
//! ```text
//! stored form -> header -> walk -> known: the object is there already
//!                  |        |        -> literal: a new object
//!                  |        |                 -> `decode`, for what is nested, escaped or very large
//!                  +--------+-> `otherwise`, for a whole entity that this reader is not made for
//! ```

mod eights;
mod entries;
mod header;
mod known;
mod literal;
mod samples;
mod scan;
mod search;
mod walk;
mod writer;

use std::ops::Range;

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyTuple};

use crate::objects;
pub use entries::EntryWriter;
pub use samples::read_samples;
pub use scan::AttributeScan;
use search::Search;
use walk::{walk, Names};
pub use writer::DocumentWriter;

/// Reads some attributes of stored entities.
#[pyclass(frozen, module = "themis_native")]
pub struct AttributeReader {
    names: Names,
    search: Option<Search>,
    /// None: values are given as they are written.
    decode: Option<Py<PyAny>>,
    otherwise: Py<PyAny>,
}

/// What is known of the document that is being read.
#[derive(Default)]
struct Document {
    /// Up to where nothing is nested; None if it takes a walk.
    flat: Option<usize>,
    is_walked: bool,
    /// Where the values stand, after a walk. A range is empty if there is none.
    places: Vec<Range<usize>>,
}

#[pymethods]
impl AttributeReader {
    #[new]
    fn new(names: Vec<String>, decode: Option<Py<PyAny>>, otherwise: Py<PyAny>) -> Self {
        let search = Search::new(&names);
        let names = Names::new(names);
        AttributeReader {
            names,
            search,
            decode,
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
            values.push(self.make(py, text)?);
        }
        objects::tuple(py, values)
    }

    /// Begin to read many.
    #[pyo3(signature = (tests = Vec::new(), among = Vec::new()))]
    fn scan(slf: Py<Self>, tests: Vec<(usize, Py<PyAny>)>, among: Vec<(usize, Py<PyAny>)>) -> PyResult<AttributeScan> {
        AttributeScan::new(slf, tests, among)
    }
}

impl AttributeReader {
    /// Begin to read an entity: return its text, None if it has to be read otherwise.
    #[inline(always)]
    fn open<'s>(&self, stored: &'s [u8], document: &mut Document) -> Option<&'s [u8]> {
        let text = header::document_of(stored)?;
        document.flat = self.search.as_ref().and_then(|_| search::flat(text));
        document.is_walked = false;
        Some(text)
    }

    /// Return where the value of an attribute stands; None if this entity has to be read otherwise.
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
        document.places.get(attribute).cloned()
    }

    fn read_otherwise(&self, stored: &Bound<'_, PyBytes>) -> PyResult<Vec<Py<PyAny>>> {
        let values: Vec<Py<PyAny>> = self.otherwise.bind(stored.py()).call1((stored,))?.extract()?;
        if values.len() != self.names.count() {
            return Err(PyValueError::new_err("there must be a value for each name"));
        }
        Ok(values)
    }

    /// Make an object of the text of a value; there is none if the attribute is absent.
    fn make(&self, py: Python<'_>, text: &[u8]) -> PyResult<Py<PyAny>> {
        let Some(decode) = &self.decode else {
            return objects::bytes(py, if text.is_empty() { b"null" } else { text });
        };
        if text.is_empty() {
            return Ok(py.None());
        }
        match literal::read(text) {
            Some(value) => value.object(py),
            None => decode.call1(py, (objects::bytes(py, text)?,)),
        }
    }
}
