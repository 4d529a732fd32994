//! Python objects, or MemoryError: a query may have used up what it is allowed, and PyO3 panics where it can.

use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyString};

use super::literal::Literal;

#[inline(always)]
pub fn literal(py: Python<'_>, value: Literal<'_>) -> PyResult<Py<PyAny>> {
    match value {
        Literal::Null => Ok(py.None()),
        Literal::Bool(value) => Ok(PyBool::new(py, value).to_owned().into_any().unbind()),
        Literal::Integer(value) => integer(py, value),
        Literal::Float(value) => float(py, value),
        Literal::Text(value) => text(py, value),
    }
}

fn integer(py: Python<'_>, value: i64) -> PyResult<Py<PyAny>> {
    // SAFETY: the call returns a new reference, or null with an exception set.
    unsafe { Bound::from_owned_ptr_or_err(py, ffi::PyLong_FromLongLong(value)) }.map(Bound::unbind)
}

fn float(py: Python<'_>, value: f64) -> PyResult<Py<PyAny>> {
    // SAFETY: as above.
    unsafe { Bound::from_owned_ptr_or_err(py, ffi::PyFloat_FromDouble(value)) }.map(Bound::unbind)
}

/// Make a string; raises UnicodeDecodeError if it is not UTF-8.
fn text(py: Python<'_>, value: &[u8]) -> PyResult<Py<PyAny>> {
    Ok(PyString::from_bytes(py, value)?.into_any().unbind())
}

pub fn bytes(py: Python<'_>, value: &[u8]) -> PyResult<Py<PyAny>> {
    let fill = |place: &mut [u8]| {
        place.copy_from_slice(value);
        Ok(())
    };
    Ok(PyBytes::new_with(py, value.len(), fill)?.into_any().unbind())
}
