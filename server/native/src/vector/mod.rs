//! The arithmetic of searches by vectors. Which vectors are looked at is decided in Python.
//!
//! ```text
//! matrix (rounded) -> sieve -> ranking: page by page -> measure (exact, from the documents)
//! ```

mod matrix;
mod measure;
mod ranking;
mod sieve;

use pyo3::buffer::{Element, PyBuffer};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;

use crate::objects::reserve;
pub use matrix::Matrix;
pub use measure::Measure;
pub use ranking::Ranking;
pub use sieve::Sieve;

fn with_room<T>(count: usize) -> PyResult<Vec<T>> {
    let mut some = Vec::new();
    reserve(&mut some, count)?;
    Ok(some)
}

/// Return the numbers in an array, to be read before Python runs again.
fn numbers_in<'a, T: Element>(_py: Python<'a>, buffer: &'a PyBuffer<T>) -> PyResult<&'a [T]> {
    let numbers = buffer
        .as_slice_ptr()
        .ok_or_else(|| PyValueError::new_err("an array must be in one piece"))?;
    // SAFETY: the buffer keeps its memory, of the right type and alignment. Nobody writes to it meanwhile: this thread
    // holds the GIL, and the arrays are of files that never change, or belong to one search.
    Ok(unsafe { numbers.as_ref() })
}
