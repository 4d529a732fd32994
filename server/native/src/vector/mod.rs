//! The numeric kernels of vector search. Python decides which vectors are candidates.
//!
//! ```text
//! prefilter -> matrix (8 bits: bounds) -> ranking (24 bits), page by page -> measure (exact, from the documents)
//! ```

mod matrix;
mod measure;
mod prefilter;
mod quantized;
mod ranking;

use pyo3::buffer::{Element, PyBuffer};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::objects::reserve;
pub use matrix::Matrix;
pub use measure::Measure;
pub use prefilter::PreFilter;
pub use ranking::Ranking;

fn with_room<T>(count: usize) -> PyResult<Vec<T>> {
    let mut some = Vec::new();
    reserve(&mut some, count)?;
    Ok(some)
}

/// Borrow an array's elements. They must be read before Python runs again.
fn numbers_in<'a, T: Element>(_py: Python<'a>, buffer: &'a PyBuffer<T>) -> PyResult<&'a [T]> {
    let numbers = buffer
        .as_slice_ptr()
        .ok_or_else(|| PyValueError::new_err("an array must be contiguous"))?;
    // SAFETY: the buffer keeps its memory alive, with the right type and alignment. It is not written meanwhile: this
    // thread holds the GIL, and the arrays map immutable files or belong to one search.
    Ok(unsafe { numbers.as_ref() })
}
