//! `Matrix`: approximate scoring of f32 vectors against a query vector.

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use super::measure::Metric;
use super::{numbers_in, reserve, with_room, Measure, PreFilter, Ranking};
use crate::objects;

/// The error of rounding and of each addition, relative to the greatest possible sum.
const RELATIVE_ERROR: f64 = 1e-7;
/// For vectors with these norms, products and squares stay within the range of f32.
const LENGTHS: std::ops::RangeInclusive<f64> = 1e-15..=1e15;
/// The number of independent partial sums, which the compiler vectorizes.
const LANES: usize = 8;

/// Vectors of one dimension.
#[pyclass(frozen, module = "themis_native")]
pub struct Matrix {
    vectors: PyBuffer<f32>,
    lengths: PyBuffer<f32>,
}

#[pymethods]
impl Matrix {
    #[new]
    fn new(vectors: PyBuffer<f32>, lengths: PyBuffer<f32>) -> Self {
        Matrix { vectors, lengths }
    }

    /// Add vectors to a ranking; return how many, or None if there are too many.
    #[pyo3(signature = (ranking, measure, spans = None, prefilter = None, *, first = 0, count_max = usize::MAX))]
    fn rank(
        &self,
        mut ranking: PyRefMut<'_, Ranking>,
        measure: &Measure,
        spans: Option<Vec<(usize, usize)>>,
        prefilter: Option<&PreFilter>,
        first: usize,
        count_max: usize,
    ) -> PyResult<Option<Py<PyAny>>> {
        let py = ranking.py();
        let (vectors, lengths) = (numbers_in(py, &self.vectors)?, numbers_in(py, &self.lengths)?);
        let (count, dimension) = (lengths.len(), measure.to.len());
        let spans = spans.unwrap_or_else(|| vec![(0, count)]);
        if count.checked_mul(dimension) != Some(vectors.len())
            || prefilter.is_some_and(|prefilter| prefilter.count != count)
            || spans.iter().any(|&(_, end)| end > count)
            || u32::try_from(first.saturating_add(count)).is_err()
        {
            return Err(PyValueError::new_err(
                "the vector, prefilter or spans are not for this matrix",
            ));
        }
        let Some(places) = candidates(py, &spans, prefilter, count_max)? else {
            return Ok(None);
        };
        let mut to = with_room(dimension)?;
        to.extend(measure.to.iter().map(|&number| number as f32));
        let (length, mut most) = (measure.length as f32, 0f32);
        ranking.reserve(places.len())?;
        for &place in &places {
            let (product, own) = (product(&vectors[place * dimension..][..dimension], &to), lengths[place]);
            most = most.max(own);
            let score = match measure.metric {
                _ if own.is_nan() => own,
                Metric::Cosine => product / (own * length),
                Metric::Product => product,
                Metric::Distance => 2.0 * product - own * own, // the varying part of the negated square
            };
            ranking.push(f64::from(score), (first + place) as u32)?;
        }
        ranking.doubt_by(error_bound(measure, f64::from(most)));
        objects::integer(py, places.len() as i64).map(Some)
    }
}

/// Return the positions in some spans that pass the pre-filter; None if there are too many.
fn candidates(
    py: Python<'_>,
    spans: &[(usize, usize)],
    prefilter: Option<&PreFilter>,
    count_max: usize,
) -> PyResult<Option<Vec<usize>>> {
    let holds = prefilter.map(|prefilter| prefilter.predicate(py)).transpose()?;
    let mut places = Vec::new();
    for &(start, end) in spans {
        for place in (start..end).filter(|&place| holds.as_ref().is_none_or(|holds| holds(place))) {
            if places.len() == count_max {
                return Ok(None);
            }
            reserve(&mut places, 1)?;
            places.push(place);
        }
    }
    Ok(Some(places))
}

fn product(one: &[f32], other: &[f32]) -> f32 {
    let (ones, others) = (one.chunks_exact(LANES), other.chunks_exact(LANES));
    let last = ones.remainder().iter().zip(others.remainder());
    let mut sums = [0.0; LANES];
    for (ones, others) in ones.zip(others) {
        for lane in 0..LANES {
            sums[lane] += ones[lane] * others[lane];
        }
    }
    sums.iter().sum::<f32>() + last.map(|(one, other)| one * other).sum::<f32>()
}

/// Return the error bound of the scores, given the greatest vector norm.
fn error_bound(measure: &Measure, most: f64) -> f64 {
    let length = measure.length;
    if most.is_infinite() || (length != 0.0 && !LENGTHS.contains(&length)) {
        return f64::INFINITY;
    }
    let greatest = match measure.metric {
        Metric::Cosine => 1.0,
        Metric::Product => most * length,
        Metric::Distance => most * (most + 2.0 * length),
    };
    RELATIVE_ERROR * (measure.to.len() + 8) as f64 * greatest
}
