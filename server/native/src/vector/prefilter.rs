//! The pre-filter of a vector search: excludes vectors by attribute values before they are scored.

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;

use super::{numbers_in, with_room};
use crate::objects;

#[derive(Clone, Copy, PartialEq)]
enum Since {
    Unchanged,
    /// Its attribute values may have changed.
    Untested,
    Gone,
}

/// Excludes vectors by the attribute values of their entities.
#[pyclass(frozen, module = "themis_native")]
pub struct PreFilter {
    pub count: usize,
    /// For each predicate: the dictionary code of each vector's value, and whether each code passes.
    tests: Vec<(PyBuffer<u16>, PyBackedBytes)>,
    /// Empty if nothing has changed.
    since: Vec<Since>,
}

#[pymethods]
impl PreFilter {
    #[new]
    fn new(
        count: usize,
        tests: Vec<(PyBuffer<u16>, PyBackedBytes)>,
        untested: &Bound<'_, PyAny>,
        gone: &Bound<'_, PyAny>,
    ) -> PyResult<Self> {
        if tests.iter().any(|(numbers, _)| numbers.item_count() != count) {
            return Err(PyValueError::new_err("there must be a value for each vector"));
        }
        let mut since = Vec::new();
        for (places, now) in [(untested, Since::Untested), (gone, Since::Gone)] {
            for place in places.try_iter()? {
                if since.is_empty() {
                    since = with_room(count)?;
                    since.resize(count, Since::Unchanged);
                }
                let known = since.get_mut(place?.extract::<usize>()?);
                *known.ok_or_else(|| PyValueError::new_err("there is no such vector"))? = now;
            }
        }
        Ok(PreFilter { count, tests, since })
    }

    /// Estimate the selectivity.
    fn part(&self, py: Python<'_>, tried: usize) -> PyResult<Py<PyAny>> {
        if self.tests.is_empty() && self.since.is_empty() {
            return objects::float(py, 1.0);
        }
        let places = (0..self.count).step_by((self.count / tried.max(1)).max(1));
        let holds = self.predicate(py)?;
        let left = places.clone().filter(|&place| holds(place)).count();
        objects::float(py, left as f64 / places.len().max(1) as f64)
    }
}

impl PreFilter {
    /// Return a predicate for whether the vector at a position below `count` passes.
    pub fn predicate<'a>(&'a self, py: Python<'a>) -> PyResult<impl Fn(usize) -> bool + 'a> {
        let tests = self.tests.iter();
        let tests = tests.map(|(numbers, passed)| Ok((numbers_in(py, numbers)?, &**passed)));
        let tests = tests.collect::<PyResult<Vec<_>>>()?;
        Ok(move |place: usize| match self.since.get(place) {
            Some(Since::Gone) => false,
            Some(Since::Untested) => true,
            _ => tests
                .iter()
                .all(|(numbers, passed)| passed.get(usize::from(numbers[place])) != Some(&0)),
        })
    }
}
