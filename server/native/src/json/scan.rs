//! `AttributeScan`: columns of many entities, page by page, without those that fail a test.
//!
//! A value that comes again is looked up. That is also when it is tested, and only once: of attributes with few values
//! most entities are left out before Python sees them, and of others nothing is tested in vain. To look for a value in a
//! container costs so little that it is done at once.

use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyTuple};

use super::known::{Key, Memory, Verdict};
use super::{AttributeReader, Document};
use crate::objects;

/// From so many entities on it pays to remember values.
const MANY: usize = 256;

/// Reads some attributes of many entities.
#[pyclass(module = "themis_native")]
pub struct AttributeScan {
    reader: Py<AttributeReader>,
    tests: Vec<(usize, Py<PyAny>)>,
    /// Attributes, each with a container that has to have its value.
    among: Vec<(usize, Py<PyAny>)>,
    /// The attributes, those first that may leave an entity out.
    order: Vec<usize>,
    /// How many entities were read.
    read: usize,
    /// What is known of each attribute; empty at first.
    memories: Vec<Memory>,
    /// The values of one entity, in that order.
    row: Vec<Py<PyAny>>,
}

#[pymethods]
impl AttributeScan {
    /// Read the next ones.
    fn columns<'py>(&mut self, stored: &Bound<'py, PyAny>) -> PyResult<Bound<'py, PyTuple>> {
        let py = stored.py();
        let reader = self.reader.clone_ref(py);
        let mut document = Document::default();
        let columns: Vec<_> = self.order.iter().map(|_| objects::list(py)).collect::<PyResult<_>>()?;
        for entity in stored.try_iter()? {
            let entity = entity?;
            let entity = entity.cast::<PyBytes>()?;
            self.read += 1;
            if self.read == MANY {
                self.memories = self.order.iter().map(|_| Memory::new()).collect::<PyResult<_>>()?;
            }
            if !self.take(reader.get(), entity, &mut document, &columns)? {
                let values = reader.get().read_otherwise(entity)?;
                for (column, value) in columns.iter().zip(values) {
                    column.append(value)?;
                }
            }
        }
        objects::tuple(py, columns.into_iter().map(Bound::unbind).collect())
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
            return Err(PyValueError::new_err("a test is of an attribute that is not read"));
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
            memories: Vec::new(),
            row: Vec::new(),
        })
    }

    /// Add the values of an entity to the columns, unless one fails a test. False: it has to be read otherwise.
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
            let make = || reader.make(py, &text[place.clone()]);
            let value = match (self.memories.get_mut(*attribute), Key::of(text, &place)) {
                (Some(memory), Some(key)) => {
                    let tests = self.tests.iter().filter(|(tested, _)| tested == attribute);
                    let among = self.among.iter().filter(|(tested, _)| tested == attribute);
                    let among = among.map(|(_, container)| container);
                    remembered(py, memory, key, make, tests.map(|(_, test)| test), among)?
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

/// Return a value that may have come before; None if it fails one of its tests.
#[inline(always)]
fn remembered<'t>(
    py: Python<'_>,
    memory: &mut Memory,
    key: Key,
    make: impl Fn() -> PyResult<Py<PyAny>>,
    tests: impl Iterator<Item = &'t Py<PyAny>>,
    mut among: impl Iterator<Item = &'t Py<PyAny>>,
) -> PyResult<Option<Py<PyAny>>> {
    let Some(known) = memory.find(&key) else {
        let value = make()?;
        let is_there = is_among(py, &value, &mut among)?;
        memory.add(key, value.clone_ref(py));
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

/// Whether all containers have a value. What cannot be looked for (an array) may be there.
fn is_among<'t>(
    py: Python<'_>,
    value: &Py<PyAny>,
    containers: &mut impl Iterator<Item = &'t Py<PyAny>>,
) -> PyResult<bool> {
    for container in containers {
        match container.bind(py).contains(value) {
            Ok(true) => {}
            Ok(false) => return Ok(false),
            Err(error) if error.is_instance_of::<PyTypeError>(py) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(true)
}
