//! Constructors of Python objects that raise MemoryError where PyO3 would panic: a query may hit its memory limit.

use pyo3::exceptions::PyMemoryError;
use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyString, PyTuple};

/// Reserve capacity, or raise MemoryError: a `Vec` that fails to grow aborts the process.
pub fn reserve<T>(items: &mut Vec<T>, more: usize) -> PyResult<()> {
    items.try_reserve(more).map_err(|_| PyMemoryError::new_err(()))
}

pub fn integer(py: Python<'_>, value: i64) -> PyResult<Py<PyAny>> {
    // SAFETY: the call returns a new reference, or null with an exception set.
    unsafe { Bound::from_owned_ptr_or_err(py, ffi::PyLong_FromLongLong(value)) }.map(Bound::unbind)
}

pub fn float(py: Python<'_>, value: f64) -> PyResult<Py<PyAny>> {
    // SAFETY: as above.
    unsafe { Bound::from_owned_ptr_or_err(py, ffi::PyFloat_FromDouble(value)) }.map(Bound::unbind)
}

pub fn list(py: Python<'_>) -> PyResult<Bound<'_, PyList>> {
    // SAFETY: as above, and it is a list.
    unsafe { Ok(Bound::from_owned_ptr_or_err(py, ffi::PyList_New(0))?.cast_into_unchecked()) }
}

pub fn tuple<T>(py: Python<'_>, members: Vec<Py<T>>) -> PyResult<Bound<'_, PyTuple>> {
    // SAFETY: as above, and it is a tuple. It is not shared yet, and each of its slots takes over one reference.
    unsafe {
        let tuple = Bound::from_owned_ptr_or_err(py, ffi::PyTuple_New(members.len() as ffi::Py_ssize_t))?;
        for (at, member) in (0..).zip(members) {
            ffi::PyTuple_SetItem(tuple.as_ptr(), at, member.into_ptr());
        }
        Ok(tuple.cast_into_unchecked())
    }
}

/// Make a string; raises UnicodeDecodeError if it is not UTF-8.
pub fn text(py: Python<'_>, value: &[u8]) -> PyResult<Py<PyAny>> {
    Ok(PyString::from_bytes(py, value)?.into_any().unbind())
}

pub fn bytes(py: Python<'_>, value: &[u8]) -> PyResult<Py<PyAny>> {
    let fill = |place: &mut [u8]| {
        place.copy_from_slice(value);
        Ok(())
    };
    Ok(PyBytes::new_with(py, value.len(), fill)?.into_any().unbind())
}
