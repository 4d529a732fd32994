//! `Matrix`: approximate scoring of quantized vectors against a query vector.

use pyo3::buffer::PyBuffer;
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;
use pyo3::types::PyBytes;

use super::measure::{parse, Metric};
use super::quantized::{self, LENGTHS};
use super::{reserve, with_room, Measure, PreFilter, Ranking};
use crate::objects;

/// The error of quantization for each dimension, relative to the greatest possible score.
const RELATIVE_ERROR: f64 = 1e-7;

/// Vectors of one dimension.
#[pyclass(frozen, module = "themis_native")]
pub struct Matrix {
    lengths: PyBuffer<f32>,
    scales: PyBuffer<f32>,
    lows: PyBuffer<i16>,
    highs: PyBuffer<i8>,
}

#[pymethods]
impl Matrix {
    #[new]
    fn new(lengths: PyBuffer<f32>, scales: PyBuffer<f32>, lows: PyBuffer<i16>, highs: PyBuffer<i8>) -> PyResult<Self> {
        if lengths.item_count() != scales.item_count() || lows.item_count() != highs.item_count() {
            return Err(PyValueError::new_err("the arrays are not of the same vectors"));
        }
        Ok(Matrix {
            lengths,
            scales,
            lows,
            highs,
        })
    }

    /// Parse and quantize JSON arrays; return one record for each.
    #[staticmethod]
    fn encode(py: Python<'_>, texts: Vec<PyBackedBytes>, dimension: u32) -> PyResult<Bound<'_, PyBytes>> {
        let dimension = dimension as usize;
        let (size, mut numbers) = (quantized::record_bytes(dimension), with_room(dimension)?);
        PyBytes::new_with(py, texts.len() * size, |records| {
            for (text, record) in texts.iter().zip(records.chunks_exact_mut(size)) {
                numbers.clear();
                if parse(text, dimension, &mut numbers).is_some() && numbers.len() == dimension {
                    quantized::encode(&numbers, record);
                } else {
                    quantized::encode_norm(if is_nested(text) { f32::INFINITY } else { f32::NAN }, record);
                }
            }
            Ok(())
        })
    }

    /// Add vectors to a ranking; return how many, or None if there are too many.
    #[pyo3(signature = (ranking, measure, spans = None, prefilter = None, *, first = 0, count_max = usize::MAX))]
    fn rank(
        this: &Bound<'_, Self>,
        mut ranking: PyRefMut<'_, Ranking>,
        measure: &Bound<'_, Measure>,
        spans: Option<Vec<(usize, usize)>>,
        prefilter: Option<&PreFilter>,
        first: usize,
        count_max: usize,
    ) -> PyResult<Option<Py<PyAny>>> {
        let (py, matrix, query) = (this.py(), this.get(), measure.get());
        let (lengths, scales) = (
            objects::elements(py, &matrix.lengths)?,
            objects::elements(py, &matrix.scales)?,
        );
        let (highs, count, dimension) = (objects::elements(py, &matrix.highs)?, lengths.len(), query.to.len());
        let spans = spans.unwrap_or_else(|| vec![(0, count)]);
        if count.checked_mul(dimension) != Some(highs.len())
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
        let (quantized, mut most) = (query.quantized()?, 0f32);
        ranking.add_source(first..first + count, this, measure, places.len())?;
        for &place in &places {
            let bound = quantized.product_bound(&highs[place * dimension..][..dimension]);
            most = most.max(lengths[place]);
            ranking.push_bound(
                score(query, bound, scales[place], lengths[place]),
                (first + place) as u32,
            )?;
        }
        ranking.doubt_by(error_bound(query, f64::from(most)));
        objects::integer(py, places.len() as i64).map(Some)
    }
}

impl Matrix {
    /// Return the precise score of a vector that `rank` has bounded with the same measure.
    pub fn refine(&self, py: Python<'_>, measure: &Measure, place: usize) -> PyResult<f64> {
        let numbers = place * measure.to.len()..(place + 1) * measure.to.len();
        let (highs, lows) = (objects::elements(py, &self.highs)?, objects::elements(py, &self.lows)?);
        let product = quantized::product(&highs[numbers.clone()], &lows[numbers], &measure.to);
        let (scales, lengths) = (
            objects::elements(py, &self.scales)?,
            objects::elements(py, &self.lengths)?,
        );
        Ok(score(measure, product, scales[place], lengths[place]))
    }
}

/// Return the score of a vector, which grows with its product with the query vector.
fn score(measure: &Measure, product: f64, scale: f32, length: f32) -> f64 {
    let (product, own) = (product * f64::from(scale), f64::from(length));
    match measure.metric {
        _ if own.is_nan() => own,
        Metric::Cosine if own * measure.length == 0.0 => f64::NAN,
        Metric::Cosine => product / (own * measure.length),
        Metric::Product => product,
        Metric::Distance => 2.0 * product - own * own, // the varying part of the negated square
    }
}

/// Whether JSON is an array of arrays. AQL scores those element-wise, and sorts the result after all numbers.
fn is_nested(text: &[u8]) -> bool {
    let members = text.strip_prefix(b"[");
    members.is_some_and(|members| members.trim_ascii_start().starts_with(b"["))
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
