//! themis-native: the compiled parts of the server, in one Python module.
//!
//! - `raft`: a binding to the Raft core of tikv/raft-rs.
//! - `json`: reads attributes of stored documents and writes result rows and index entries, without building objects.
//!   It also calculates with decimals.
//! - `rows`: sorts, groups and deduplicates a query's rows in packed form.
//! - `terms`: the term dictionary of a full-text index, and fuzzy matching.
//! - `times`: the keys by which times compare.
//! - `vector`: distance kernels and top-k ranking.
//!
//! The Python API is documented in themis_native.pyi.

mod json;
mod objects;
mod raft;
mod rows;
mod terms;
mod times;
mod vector;

use pyo3::prelude::*;

#[pymodule]
fn themis_native(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add("__version__", env!("CARGO_PKG_VERSION"))?;
    module.add_class::<json::AttributeReader>()?;
    module.add_class::<json::AttributeScan>()?;
    module.add_class::<json::DecimalOperator>()?;
    module.add_class::<json::Decimals>()?;
    module.add_class::<json::DocumentWriter>()?;
    module.add_class::<json::EntryWriter>()?;
    module.add_class::<rows::KeySet>()?;
    module.add_class::<rows::Merge>()?;
    module.add_class::<rows::RunBuilder>()?;
    module.add_class::<terms::LevenshteinAutomaton>()?;
    module.add_class::<terms::TermDictionary>()?;
    module.add_class::<vector::Matrix>()?;
    module.add_class::<vector::Measure>()?;
    module.add_class::<vector::Ranking>()?;
    module.add_class::<vector::PreFilter>()?;
    module.add_function(wrap_pyfunction!(json::read_samples, module)?)?;
    module.add_function(wrap_pyfunction!(json::is_ordinary_document, module)?)?;
    module.add_function(wrap_pyfunction!(json::may_have_long_decimal, module)?)?;
    module.add_function(wrap_pyfunction!(times::time_key, module)?)?;
    module.add_function(wrap_pyfunction!(times::is_time, module)?)?;
    module.add_function(wrap_pyfunction!(times::time_text, module)?)?;
    raft::register(module)
}
