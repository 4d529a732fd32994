//! A thin, batch-oriented Python binding to the crate `raft` (tikv/raft-rs).
//!
//! Bytes and ticks go in and a `Ready` comes out, deterministically. No input, from the caller or from a peer, makes
//! the core panic; if it panics anyway, the group is poisoned and reports it. This module knows nothing of disks,
//! sockets, clocks, threads, or the meaning of entries.
//!
//! ```text
//! wire -> message -> guard -> replica (raft::Raft over storage) -> values -> Python
//! ```

mod errors;
mod group;
mod guard;
mod membership;
mod message;
mod panics;
mod rejection;
mod replica;
mod status;
mod storage;
mod values;
mod wire;

use pyo3::prelude::*;

/// One readable line for a message.
#[pyfunction]
fn describe_message(py: Python<'_>, data: &[u8]) -> PyResult<String> {
    let message = message::decode_message(data).map_err(|detail| group::refuse(py, detail))?;
    Ok(message::describe_message(&message))
}

/// One readable line for an encoded entry.
#[pyfunction]
fn describe_entry(py: Python<'_>, data: &[u8]) -> PyResult<String> {
    let entry = message::decode_entry(data).map_err(|rejection| errors::raise(py, rejection))?;
    Ok(message::describe_entry(&entry))
}

/// The snapshot that a message brings; None if it brings none.
#[pyfunction]
fn message_snapshot(py: Python<'_>, data: &[u8]) -> PyResult<Option<values::Snapshot>> {
    let message = message::decode_message(data).map_err(|detail| group::refuse(py, detail))?;
    message
        .has_snapshot()
        .then(|| values::Snapshot::new(py, message.get_snapshot()))
        .transpose()
}

/// (index, term) of an encoded entry.
#[pyfunction]
fn entry_index_term(py: Python<'_>, data: &[u8]) -> PyResult<(u64, u64)> {
    let entry = message::decode_entry(data).map_err(|rejection| errors::raise(py, rejection))?;
    Ok((entry.index, entry.term))
}

/// Adds the Raft classes, functions, constants and exceptions to the Python module.
pub fn register(module: &Bound<'_, PyModule>) -> PyResult<()> {
    panics::install_hook();
    errors::add_to(module)?;
    module.add("NORMAL", 0)?;
    module.add("CONF_CHANGE", 1)?;
    module.add("CONF_CHANGE_V2", 2)?;
    module.add_class::<group::Group>()?;
    module.add_class::<values::Ready>()?;
    module.add_class::<values::Advanced>()?;
    module.add_class::<values::Snapshot>()?;
    module.add_class::<values::ConfState>()?;
    module.add_class::<status::Status>()?;
    module.add_class::<status::Progress>()?;
    module.add_function(wrap_pyfunction!(describe_message, module)?)?;
    module.add_function(wrap_pyfunction!(describe_entry, module)?)?;
    module.add_function(wrap_pyfunction!(message_snapshot, module)?)?;
    module.add_function(wrap_pyfunction!(entry_index_term, module)?)
}
