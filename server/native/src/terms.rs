//! The term dictionary of a full-text index segment, and the automata that find misspelled terms in it.

use std::sync::OnceLock;

use fst::map::OpBuilder;
use fst::{IntoStreamer, Map, MapBuilder, Streamer};
use levenshtein_automata::{Distance, LevenshteinAutomatonBuilder, DFA};
use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::{PyBackedBytes, PyBackedStr};
use pyo3::types::{PyList, PyString};

use crate::objects::{self, reserve};

/// By the number of edits. Each takes milliseconds to create.
static BUILDERS: [OnceLock<LevenshteinAutomatonBuilder>; 3] = [const { OnceLock::new() }; 3];

/// Accepts the terms within some edits of a word.
#[pyclass(frozen, module = "themis_native")]
pub struct LevenshteinAutomaton {
    dfa: DFA,
}

#[pymethods]
impl LevenshteinAutomaton {
    #[new]
    fn new(word: &Bound<'_, PyString>, edits: u8, is_prefix: bool) -> PyResult<Self> {
        let builder = BUILDERS
            .get(usize::from(edits))
            .ok_or_else(|| PyValueError::new_err("at most two edits are supported"))?
            .get_or_init(|| LevenshteinAutomatonBuilder::new(edits, true));
        let word = word.to_string_lossy();
        let dfa = if is_prefix {
            builder.build_prefix_dfa(&word)
        } else {
            builder.build_dfa(&word)
        };
        Ok(LevenshteinAutomaton { dfa })
    }

    fn count(&self, terms: &Bound<'_, PyList>) -> PyResult<usize> {
        let mut count = 0;
        for term in terms {
            let distance = self.dfa.eval(term.cast::<PyString>()?.to_string_lossy().as_bytes());
            count += usize::from(matches!(distance, Distance::Exact(_)));
        }
        Ok(count)
    }
}

/// Maps terms to their ordinals in sorted order.
#[pyclass(frozen, module = "themis_native")]
pub struct TermDictionary {
    stored: PyBuffer<u8>,
}

#[pymethods]
impl TermDictionary {
    #[new]
    fn new(py: Python<'_>, stored: PyBuffer<u8>) -> PyResult<Self> {
        let dictionary = TermDictionary { stored };
        dictionary.map(py)?;
        Ok(dictionary)
    }

    fn __len__(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.map(py)?.len())
    }

    #[staticmethod]
    fn build(py: Python<'_>, terms: Vec<PyBackedStr>) -> PyResult<(Py<PyAny>, Py<PyAny>)> {
        let mut order: Vec<(&str, usize)> = terms.iter().map(|term| &**term).zip(0..).collect();
        order.sort_unstable();
        let (mut builder, mut ordinals) = (MapBuilder::memory(), vec![[0; 4]; terms.len()]);
        for ((term, at), ordinal) in order.into_iter().zip(0u32..) {
            builder.insert(term, ordinal.into()).map_err(invalid)?;
            ordinals[at] = ordinal.to_ne_bytes();
        }
        Ok((finish(py, builder)?, objects::bytes(py, ordinals.as_flattened())?))
    }

    #[staticmethod]
    fn merge(py: Python<'_>, parts: Vec<(Py<Self>, PyBackedBytes)>) -> PyResult<(Py<PyAny>, Vec<Py<PyAny>>)> {
        let maps = parts.iter().map(|(part, _)| part.get().map(py));
        let maps = maps.collect::<PyResult<Vec<_>>>()?;
        if maps.iter().zip(&parts).any(|(map, (_, kept))| map.len() != kept.len()) {
            return Err(PyValueError::new_err("each term needs one byte"));
        }
        let mut ordinals = vec![Vec::new(); parts.len()];
        let (mut builder, mut next) = (MapBuilder::memory(), 0u32);
        let mut terms = maps.iter().collect::<OpBuilder>().union();
        while let Some((term, sources)) = terms.next() {
            for source in sources {
                objects::push(&mut ordinals[source.index], next.to_ne_bytes())?;
            }
            if sources.iter().any(|one| parts[one.index].1[one.value as usize] != 0) {
                builder.insert(term, next.into()).map_err(invalid)?;
                next += 1;
            }
        }
        let ordinals = ordinals.iter().map(|part| objects::bytes(py, part.as_flattened()));
        Ok((finish(py, builder)?, ordinals.collect::<PyResult<_>>()?))
    }

    fn find(&self, term: &Bound<'_, PyString>) -> PyResult<Option<u64>> {
        Ok(self.map(term.py())?.get(term.to_string_lossy().as_bytes()))
    }

    fn prefix_range(&self, prefix: &Bound<'_, PyString>) -> PyResult<(u64, u64)> {
        let map = self.map(prefix.py())?;
        let first_from = |key: &[u8]| {
            let mut terms = map.range().ge(key).into_stream();
            terms.next().map_or(map.len() as u64, |(_, ordinal)| ordinal)
        };
        let mut key = prefix.to_string_lossy().into_owned().into_bytes();
        let first = first_from(&key);
        key.push(0xff); // above every byte of UTF-8
        Ok((first, first_from(&key)))
    }

    fn accepted(&self, py: Python<'_>, automaton: &LevenshteinAutomaton) -> PyResult<Py<PyAny>> {
        let (map, mut ordinals) = (self.map(py)?, Vec::new());
        let mut terms = map.search(&automaton.dfa).into_stream();
        while let Some((_, ordinal)) = terms.next() {
            reserve(&mut ordinals, 4)?;
            ordinals.extend_from_slice(&(ordinal as u32).to_ne_bytes());
        }
        objects::bytes(py, &ordinals)
    }
}

impl TermDictionary {
    /// Opening reads only the header.
    fn map<'a>(&'a self, py: Python<'a>) -> PyResult<Map<&'a [u8]>> {
        Map::new(objects::elements(py, &self.stored)?).map_err(invalid)
    }
}

fn finish(py: Python<'_>, builder: MapBuilder<Vec<u8>>) -> PyResult<Py<PyAny>> {
    objects::bytes(py, &builder.into_inner().map_err(invalid)?)
}

fn invalid(error: fst::Error) -> PyErr {
    PyValueError::new_err(format!("invalid term dictionary: {error}"))
}
