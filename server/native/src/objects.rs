//! Constructors of Python objects that raise MemoryError where PyO3 would panic: a query may hit its memory limit.

use pyo3::buffer::{Element, PyBuffer};
use pyo3::exceptions::{PyMemoryError, PyValueError};
use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyList, PyString, PyTuple};

/// Reserve capacity, or raise MemoryError: a `Vec` that fails to grow aborts the process.
#[inline(always)]
pub fn reserve<T>(items: &mut Vec<T>, more: usize) -> PyResult<()> {
    if items.capacity() - items.len() >= more {
        return Ok(());
    }
    items.try_reserve(more).map_err(|_| PyMemoryError::new_err(()))
}

pub fn push<T>(items: &mut Vec<T>, item: T) -> PyResult<()> {
    reserve(items, 1)?;
    items.push(item);
    Ok(())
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

pub fn dict(py: Python<'_>) -> PyResult<Bound<'_, PyDict>> {
    // SAFETY: as above, and it is a dict.
    unsafe { Ok(Bound::from_owned_ptr_or_err(py, ffi::PyDict_New())?.cast_into_unchecked()) }
}

pub fn list_from(
    py: Python<'_>,
    count: usize,
    mut next: impl FnMut() -> PyResult<Py<PyAny>>,
) -> PyResult<Bound<'_, PyList>> {
    // SAFETY: as above. The list is not shared yet, each slot takes over one reference, and empty slots may be freed.
    unsafe {
        let list = Bound::from_owned_ptr_or_err(py, ffi::PyList_New(count as ffi::Py_ssize_t))?;
        for at in 0..count as ffi::Py_ssize_t {
            ffi::PyList_SetItem(list.as_ptr(), at, next()?.into_ptr());
        }
        Ok(list.cast_into_unchecked())
    }
}

pub fn tuple_from<T>(
    py: Python<'_>,
    count: usize,
    mut next: impl FnMut() -> PyResult<Py<T>>,
) -> PyResult<Bound<'_, PyTuple>> {
    // SAFETY: as for a list.
    unsafe {
        let tuple = Bound::from_owned_ptr_or_err(py, ffi::PyTuple_New(count as ffi::Py_ssize_t))?;
        for at in 0..count as ffi::Py_ssize_t {
            ffi::PyTuple_SetItem(tuple.as_ptr(), at, next()?.into_ptr());
        }
        Ok(tuple.cast_into_unchecked())
    }
}

pub fn tuple<T>(
    py: Python<'_>,
    members: impl IntoIterator<Item = Py<T>, IntoIter: ExactSizeIterator>,
) -> PyResult<Bound<'_, PyTuple>> {
    let mut members = members.into_iter();
    tuple_from(py, members.len(), || Ok(members.next().expect("the length is exact")))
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

/// Borrow an array's elements. They must be read before Python runs again.
pub fn elements<'a, T: Element>(_py: Python<'a>, buffer: &'a PyBuffer<T>) -> PyResult<&'a [T]> {
    let items = buffer
        .as_slice_ptr()
        .ok_or_else(|| PyValueError::new_err("an array must be contiguous"))?;
    // SAFETY: the buffer keeps its memory alive, with the right type and alignment. It is not written meanwhile: this
    // thread holds the GIL, and the arrays map immutable files or belong to one search.
    Ok(unsafe { items.as_ref() })
}
