//! `Ranking`: incremental top-k by approximate score. Scores within the error bound of each other share a page.

use std::cmp::Ordering;
use std::ops::Range;

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;

use super::{reserve, Matrix, Measure};
use crate::objects;

/// How many times the page size is sorted, to find a gap at which the page can end.
const SORTED: usize = 4;

type Scored = (f64, u32);

/// The matrix that has the vectors with some numbers.
struct Source {
    numbers: Range<usize>,
    matrix: Py<Matrix>,
    measure: Py<Measure>,
}

/// Scores with their vector numbers.
#[pyclass(module = "themis_native")]
pub struct Ranking {
    left: Vec<Scored>,
    /// Upper bounds of the scores that no page has needed yet.
    bounds: Vec<Scored>,
    sources: Vec<Source>,
    nulls: Vec<u32>,
    /// Scores that differ by at most this may be in the wrong order; infinite if they are meaningless.
    doubt: f64,
    /// The size of the next page.
    size: usize,
}

#[pymethods]
impl Ranking {
    #[new]
    fn new(first: usize) -> Self {
        Ranking {
            left: Vec::new(),
            bounds: Vec::new(),
            sources: Vec::new(),
            nulls: Vec::new(),
            doubt: 0.0,
            size: first.max(1),
        }
    }

    /// Add scores, numbered from 0.
    fn add(&mut self, py: Python<'_>, scores: PyBuffer<f64>, doubt: f64) -> PyResult<()> {
        let scores = objects::elements(py, &scores)?;
        let count = u32::try_from(scores.len()).map_err(|_| PyValueError::new_err("there are too many scores"))?;
        reserve(&mut self.left, scores.len())?;
        self.doubt_by(doubt);
        (0..count)
            .zip(scores)
            .try_for_each(|(number, score)| self.push(*score, number))
    }

    /// Remove and return the next page.
    fn page<'py>(&mut self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        if self.doubt.is_infinite() {
            reserve(&mut self.left, self.nulls.len() + self.bounds.len())?;
            self.left.append(&mut self.bounds);
            self.left.extend(self.nulls.drain(..).map(|number| (0.0, number)));
        }
        let count = self.next_page(py)?;
        self.size = self.size.saturating_mul(2);
        packed(py, self.left.drain(..count).map(|(_, number)| number))
    }

    /// Remove and return the vectors that have no score.
    fn nulls<'py>(&mut self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        let count = if self.doubt.is_infinite() { 0 } else { self.nulls.len() };
        packed(py, self.nulls.drain(..count))
    }
}

impl Ranking {
    /// Prepare for `count` calls of `push_bound` with some of the `numbers`, which are those of a matrix.
    pub fn add_source(
        &mut self,
        numbers: Range<usize>,
        matrix: &Bound<'_, Matrix>,
        measure: &Bound<'_, Measure>,
        count: usize,
    ) -> PyResult<()> {
        let (matrix, measure) = (matrix.clone().unbind(), measure.clone().unbind());
        reserve(&mut self.sources, 1)?;
        self.sources.push(Source {
            numbers,
            matrix,
            measure,
        });
        reserve(&mut self.bounds, count)
    }

    /// Add an upper bound of a score.
    pub fn push_bound(&mut self, bound: f64, number: u32) -> PyResult<()> {
        if bound.is_nan() {
            return self.push(bound, number);
        }
        self.bounds.push((bound, number));
        Ok(())
    }

    /// Move the next page to the front of `left`, refining bounds until none can belong to it; return its size.
    fn next_page(&mut self, py: Python<'_>) -> PyResult<usize> {
        let mut batch = self.size;
        loop {
            batch = batch.saturating_mul(SORTED);
            let Some(ceiling) = self.refine(py, batch)? else {
                return Ok(first_apart(&mut self.left, self.size, self.doubt));
            };
            self.left.sort_unstable_by(greater_first);
            let certain = self.left.partition_point(|&(score, _)| score > ceiling);
            let count = first_apart(&mut self.left[..certain], self.size, self.doubt);
            if count < certain {
                return Ok(count);
            }
        }
    }

    /// Replace the `count` greatest bounds by scores; return the greatest bound that is left.
    fn refine(&mut self, py: Python<'_>, count: usize) -> PyResult<Option<f64>> {
        let kept = self.bounds.len().saturating_sub(count);
        let ceiling = kept.checked_sub(1).map(|last| {
            let (_, greatest, _) = self
                .bounds
                .select_nth_unstable_by(last, |one, other| one.0.total_cmp(&other.0));
            greatest.0
        });
        reserve(&mut self.left, self.bounds.len() - kept)?;
        while self.bounds.len() > kept {
            let (_, number) = self.bounds.swap_remove(kept);
            let at = number as usize;
            let source = self.sources.iter().find(|source| source.numbers.contains(&at));
            let Source {
                numbers,
                matrix,
                measure,
            } = source.expect("every bound has a source");
            let score = matrix.get().refine(py, measure.get(), at - numbers.start)?;
            self.push(score, number)?;
        }
        Ok(ceiling)
    }

    /// Add a score; capacity must have been reserved.
    fn push(&mut self, score: f64, number: u32) -> PyResult<()> {
        if score.is_nan() {
            reserve(&mut self.nulls, 1)?;
            self.nulls.push(number);
        } else {
            self.left.push((score + 0.0, number)); // -0 is 0
        }
        Ok(())
    }

    pub fn doubt_by(&mut self, doubt: f64) {
        self.doubt = self.doubt.max(doubt);
    }
}

/// Move the greatest scores to the front, up to a gap larger than the error bound; return their count.
///
/// That is `size` or slightly more; fewer if it would otherwise be many more, as when most scores are equal.
fn first_apart(all: &mut [Scored], size: usize, doubt: f64) -> usize {
    let mut seen = size;
    while seen < all.len() && doubt.is_finite() {
        seen = all.len().min(seen.saturating_mul(SORTED));
        all.select_nth_unstable_by(seen - 1, greater_first);
        all[..seen].sort_unstable_by(greater_first);
        let is_apart = |&count: &usize| all[count - 1].0 - all[count].0 > doubt;
        if let Some(count) = (size..seen).find(is_apart).or_else(|| (1..size).rfind(is_apart)) {
            return count;
        }
    }
    all.len()
}

fn greater_first(one: &Scored, other: &Scored) -> Ordering {
    other.0.total_cmp(&one.0).then(one.1.cmp(&other.1))
}

fn packed(py: Python<'_>, numbers: impl ExactSizeIterator<Item = u32>) -> PyResult<Bound<'_, PyBytes>> {
    PyBytes::new_with(py, numbers.len() * size_of::<u32>(), |bytes| {
        for (place, number) in bytes.chunks_exact_mut(size_of::<u32>()).zip(numbers) {
            place.copy_from_slice(&number.to_ne_bytes());
        }
        Ok(())
    })
}
