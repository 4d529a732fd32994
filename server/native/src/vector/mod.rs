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
