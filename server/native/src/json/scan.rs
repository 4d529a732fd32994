//! `AttributeScan`: reads many entities into columns, page by page, with predicate pushdown.
//!
//! Recurring values are cached, and a predicate is evaluated once, when a value first recurs. For low-cardinality
//! attributes most failing entities are thus dropped before Python sees them, and high-cardinality attributes cost no
//! evaluations. Set membership is so cheap that it is always tested.

use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyTuple};

use super::value_cache::{Key, ValueCache, Verdict};
use super::{AttributeReader, Document};
use crate::{objects, times};

/// The number of entities from which caching values pays off.
const CACHE_THRESHOLD: usize = 256;

/// Reads some attributes of many entities.
#[pyclass(module = "themis_native")]
pub struct AttributeScan {
    reader: Py<AttributeReader>,
    tests: Vec<(usize, Py<PyAny>)>,
    /// Attributes, each with a container that must contain its value.
    among: Vec<(usize, Py<PyAny>)>,
    /// The attributes, filtered ones first.
    order: Vec<usize>,
    /// How many entities were read.
    read: usize,
    /// The value cache of each attribute; empty at first.
    caches: Vec<ValueCache>,
    /// The values of one entity, in that order.
    row: Vec<Py<PyAny>>,
}

#[pymethods]
impl AttributeScan {
    /// Read the next batch of entities.
    fn columns<'py>(&mut self, stored: &Bound<'py, PyAny>) -> PyResult<Bound<'py, PyTuple>> {
        let py = stored.py();
        let reader = self.reader.clone_ref(py);
        let mut document = Document::default();
        let columns: Vec<_> = self.order.iter().map(|_| objects::list(py)).collect::<PyResult<_>>()?;
        for entity in stored.try_iter()? {
            let entity = entity?;
            let entity = entity.cast::<PyBytes>()?;
            self.read += 1;
            if self.read == CACHE_THRESHOLD {
                self.caches = self.order.iter().map(|_| ValueCache::new()).collect::<PyResult<_>>()?;
            }
            if !self.take(reader.get(), entity, &mut document, &columns)? {
                let values = reader.get().read_otherwise(entity)?;
                for (column, value) in columns.iter().zip(values) {
                    column.append(value)?;
                }
            }
        }
        objects::tuple(py, columns.into_iter().map(Bound::unbind))
    }
}

impl AttributeScan {
    pub fn new(
        reader: Py<AttributeReader>,
        tests: Vec<(usize, Py<PyAny>)>,
        among: Vec<(usize, Py<PyAny>)>,
    ) -> PyResult<Self> {
        let count = reader.get().names.count();
        let mut tested = among.iter().chain(&tests).map(|(attribute, _)| *attribute);
        if tested.any(|attribute| attribute >= count) {
            return Err(PyValueError::new_err(
                "a test refers to an attribute that the reader does not read",
            ));
        }
        let mut order: Vec<usize> = (0..count).collect();
        order.sort_by_key(|attribute| {
            let place = tests.iter().chain(&among).position(|(tested, _)| tested == attribute);
            place.unwrap_or(usize::MAX)
        });
        Ok(AttributeScan {
            reader,
            tests,
            among,
            order,
            read: 0,
            caches: Vec::new(),
            row: Vec::new(),
        })
    }

    /// Append an entity's values to the columns, unless one fails a predicate. False: it needs the fallback.
    #[inline(always)]
    fn take(
        &mut self,
        reader: &AttributeReader,
        entity: &Bound<'_, PyBytes>,
        document: &mut Document,
        columns: &[Bound<'_, PyList>],
    ) -> PyResult<bool> {
        let py = entity.py();
        let Some(text) = reader.open(entity.as_bytes(), document) else {
            return Ok(false);
        };
        self.row.clear();
        for attribute in &self.order {
            let Some(place) = reader.place(text, document, *attribute) else {
                return Ok(false);
            };
            let make = || reader.make(py, *attribute, &text[place.clone()]);
            let value = match (self.caches.get_mut(*attribute), Key::of(text, &place)) {
                (Some(cache), Some(key)) => {
                    let tests = self.tests.iter().filter(|(tested, _)| tested == attribute);
                    let among = self.among.iter().filter(|(tested, _)| tested == attribute);
                    let among = among.map(|(_, container)| container);
                    cached_value(py, cache, key, make, tests.map(|(_, test)| test), among)?
                }
                _ => Some(make()?),
            };
            let Some(value) = value else {
                return Ok(true);
            };
            self.row.push(value);
        }
        for (attribute, value) in self.order.iter().zip(self.row.drain(..)) {
            columns[*attribute].append(value)?;
        }
        Ok(true)
    }
}

/// Return a value through the cache; None if it fails a predicate.
#[inline(always)]
fn cached_value<'t>(
    py: Python<'_>,
    cache: &mut ValueCache,
    key: Key,
    make: impl Fn() -> PyResult<Py<PyAny>>,
    tests: impl Iterator<Item = &'t Py<PyAny>>,
    mut among: impl Iterator<Item = &'t Py<PyAny>>,
) -> PyResult<Option<Py<PyAny>>> {
    let Some(known) = cache.find(&key) else {
        let value = make()?;
        let is_there = is_among(py, &value, &mut among)?;
        cache.add(key, value.clone_ref(py));
        return Ok(is_there.then_some(value));
    };
    if known.verdict == Verdict::Unknown {
        let mut passes = is_among(py, &known.value, &mut among)?;
        for test in tests {
            passes = passes && test.call1(py, (&known.value,))?.is_truthy(py)?;
        }
        known.verdict = if passes { Verdict::Passes } else { Verdict::Fails };
    }
    Ok((known.verdict == Verdict::Passes).then(|| known.value.clone_ref(py)))
}

/// Whether all containers contain a value's time key. An unhashable value (an array) passes.
fn is_among<'t>(
    py: Python<'_>,
    value: &Py<PyAny>,
    containers: &mut impl Iterator<Item = &'t Py<PyAny>>,
) -> PyResult<bool> {
    for container in containers {
        let time = times::key_of(value.bind(py))?;
        match container.bind(py).contains(time.as_ref().unwrap_or(value)) {
            Ok(true) => {}
            Ok(false) => return Ok(false),
            Err(error) if error.is_instance_of::<PyTypeError>(py) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(true)
}
