//! The pre-filter of a vector search: excludes vectors by attribute values before they are scored.

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;

use super::with_room;
use crate::objects;

/// Excludes vectors by the attribute values of their entities.
#[pyclass(frozen, module = "themis_native")]
pub struct PreFilter {
    pub count: usize,
    /// For each predicate: the dictionary code of each vector's value, and whether each code passes.
    tests: Vec<(PyBuffer<u16>, PyBackedBytes)>,
    /// Whether the attribute values of each vector may have changed; empty if none has.
    untested: Vec<bool>,
    /// 0 for each deleted vector.
    live: Option<PyBuffer<u8>>,
}

#[pymethods]
impl PreFilter {
    #[new]
    fn new(
        count: usize,
        tests: Vec<(PyBuffer<u16>, PyBackedBytes)>,
        untested: &Bound<'_, PyAny>,
        live: Option<PyBuffer<u8>>,
    ) -> PyResult<Self> {
        if tests.iter().any(|(numbers, _)| numbers.item_count() != count)
            || live.as_ref().is_some_and(|live| live.item_count() != count)
        {
            return Err(PyValueError::new_err("there must be a value for each vector"));
        }
        let mut changed = Vec::new();
        for place in untested.try_iter()? {
            if changed.is_empty() {
                changed = with_room(count)?;
                changed.resize(count, false);
            }
            let known = changed.get_mut(place?.extract::<usize>()?);
            *known.ok_or_else(|| PyValueError::new_err("there is no such vector"))? = true;
        }
        Ok(PreFilter {
            count,
            tests,
            untested: changed,
            live,
        })
    }

    /// Estimate the selectivity.
    fn part(&self, py: Python<'_>, tried: usize) -> PyResult<Py<PyAny>> {
        if self.tests.is_empty() && self.live.is_none() {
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
        let tests = tests.map(|(numbers, passed)| Ok((objects::elements(py, numbers)?, &**passed)));
        let tests = tests.collect::<PyResult<Vec<_>>>()?;
        let live = self.live.as_ref().map(|live| objects::elements(py, live)).transpose()?;
        Ok(move |place: usize| {
            let passes = |(numbers, passed): &(&[u16], &[u8])| passed.get(usize::from(numbers[place])) != Some(&0);
            live.is_none_or(|live| live[place] != 0)
                && (tests.iter().all(passes) || self.untested.get(place) == Some(&true))
        })
    }
}
