//! Packs a row into a normalized key and a payload, and unpacks it exactly.
//!
//! Objects of other types, large values and shared ones stay Python objects, which the payload refers to. So an array
//! that a million rows share is not copied for each.

use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyFloat, PyInt, PyList, PyString, PyTuple};

use super::bytes::{put, put_varint, ByteReader};
use super::key;
use crate::json::value_cache::{Key, ValueCache};
use crate::{objects, times};

// A value is a tag, a varint and, for some, content.
const NONE: u8 = 0;
const BOOL: u8 = 1;
const INTEGER: u8 = 2;
const FLOAT: u8 = 3;
const STRING: u8 = 4;
/// A string that is likely to recur.
const SHARED_STRING: u8 = 5;
/// A sort column that is read from the key: its size there, then its offset.
const KEY_STRING: u8 = 6;
const BYTES: u8 = 7;
const LIST: u8 = 8;
const TUPLE: u8 = 9;
const DICT: u8 = 10;
const REFERENCE: u8 = 11;

/// Values that would take a payload beyond about this size are referred to.
const PAYLOAD_BYTES: usize = 16 << 10;
/// Shared strings up to this size are copied all the same.
const SHARED_BYTES: usize = 256;
const DEPTH_MAX: usize = 32;

/// The parts of the row that was packed last.
#[derive(Default)]
pub struct RowEncoder {
    pub key: Vec<u8>,
    pub payload: Vec<u8>,
    pub references: Vec<Py<PyAny>>,
}

impl RowEncoder {
    /// Pack a list or tuple that begins with one sort column for each of `descending`.
    pub fn row(&mut self, row: &Bound<'_, PyAny>, descending: &[bool]) -> PyResult<()> {
        self.key.clear();
        self.payload.clear();
        self.references.clear();
        match row.cast_exact::<PyList>() {
            Ok(list) => self.columns(LIST, list.iter(), descending),
            Err(_) => self.columns(TUPLE, row.cast_exact::<PyTuple>()?.iter(), descending),
        }
    }

    fn columns<'py>(
        &mut self,
        tag: u8,
        mut columns: impl ExactSizeIterator<Item = Bound<'py, PyAny>>,
        descending: &[bool],
    ) -> PyResult<()> {
        self.head(tag, columns.len() as u64)?;
        for (&is_descending, column) in descending.iter().zip(&mut columns) {
            let offset = self.key.len();
            key::write(&mut self.key, &column, is_descending)?;
            if utf8(&column).is_some_and(|text| times::key(text).is_none()) {
                self.head(KEY_STRING, (self.key.len() - offset) as u64)?;
                put_varint(&mut self.payload, offset as u64)?;
            } else {
                self.value(column, 0)?;
            }
        }
        columns.try_for_each(|column| self.value(column, 0))
    }

    #[inline(always)]
    fn head(&mut self, tag: u8, number: u64) -> PyResult<()> {
        put(&mut self.payload, &[tag])?;
        put_varint(&mut self.payload, number)
    }

    fn value(&mut self, value: Bound<'_, PyAny>, depth: usize) -> PyResult<()> {
        if let Some(integer) = value
            .cast_exact::<PyInt>()
            .ok()
            .and_then(|one| one.extract::<i64>().ok())
        {
            return self.head(INTEGER, (integer << 1 ^ integer >> 63) as u64);
        } else if value.is_none() {
            return self.head(NONE, 0);
        } else if let Ok(float) = value.cast_exact::<PyFloat>() {
            return self.head(FLOAT, float.value().to_bits().swap_bytes());
        } else if let Ok(flag) = value.cast_exact::<PyBool>() {
            return self.head(BOOL, flag.is_true().into());
        }
        // SAFETY: the object is alive. Its container has one reference, and `value` is another.
        let is_shared = unsafe { ffi::Py_REFCNT(value.as_ptr()) } > 2;
        let room = PAYLOAD_BYTES.saturating_sub(self.payload.len());
        let content = match value.cast_exact::<PyBytes>() {
            Ok(bytes) => Some((BYTES, bytes.as_bytes())),
            // A long string is not asked for its UTF-8, which Python would keep beside it.
            Err(_) if value.is_exact_instance_of::<PyString>() && value.len()? > room => None,
            Err(_) => utf8(&value).map(|text| (if is_shared { SHARED_STRING } else { STRING }, text)),
        };
        if let Some((tag, bytes)) = content {
            if bytes.len() <= room && (!is_shared || bytes.len() <= SHARED_BYTES) {
                self.head(tag, bytes.len() as u64)?;
                return put(&mut self.payload, bytes);
            }
        } else if !is_shared && depth < DEPTH_MAX {
            if let Some(list) = value.cast_exact::<PyList>().ok().filter(|list| list.len() <= room) {
                self.head(LIST, list.len() as u64)?;
                return list.iter().try_for_each(|member| self.value(member, depth + 1));
            } else if let Some(tuple) = value.cast_exact::<PyTuple>().ok().filter(|tuple| tuple.len() <= room) {
                self.head(TUPLE, tuple.len() as u64)?;
                return tuple.iter().try_for_each(|member| self.value(member, depth + 1));
            } else if let Some(dict) = value.cast_exact::<PyDict>().ok().filter(|dict| dict.len() <= room) {
                self.head(DICT, dict.len() as u64)?;
                return dict.iter().try_for_each(|(name, member)| {
                    self.value(name, depth + 1)?;
                    self.value(member, depth + 1)
                });
            }
        }
        self.head(REFERENCE, self.references.len() as u64)?;
        objects::push(&mut self.references, value.unbind())
    }
}

/// None for a string with a lone surrogate, and for other types.
#[inline(always)]
fn utf8<'a>(value: &'a Bound<'_, PyAny>) -> Option<&'a [u8]> {
    Some(value.cast_exact::<PyString>().ok()?.to_str().ok()?.as_bytes())
}

/// Unpacks one row.
pub struct RowDecoder<'a, 'py> {
    pub key: &'a [u8],
    pub payload: ByteReader<'a>,
    pub references: &'a Bound<'py, PyTuple>,
    pub strings: &'a mut ValueCache,
    pub scratch: &'a mut Vec<u8>,
}

impl<'py> RowDecoder<'_, 'py> {
    /// Unpack the next value; the first is the whole row.
    pub fn value(&mut self) -> PyResult<Py<PyAny>> {
        let py = self.references.py();
        let (tag, number) = (self.payload.byte(), self.payload.varint());
        let size = number as usize;
        match tag {
            NONE => Ok(py.None()),
            BOOL => Ok(PyBool::new(py, number != 0).to_owned().into_any().unbind()),
            INTEGER => objects::integer(py, (number >> 1) as i64 ^ -((number & 1) as i64)),
            FLOAT => objects::float(py, f64::from_bits(number.swap_bytes())),
            STRING => objects::text(py, self.payload.take(size)),
            SHARED_STRING => self.shared_string(size),
            KEY_STRING => {
                self.scratch.clear();
                key::read_string(self.scratch, &self.key[self.payload.varint() as usize..][..size])?;
                objects::text(py, self.scratch)
            }
            BYTES => objects::bytes(py, self.payload.take(size)),
            LIST => Ok(objects::list_from(py, size, || self.value())?.into_any().unbind()),
            TUPLE => Ok(objects::tuple_from(py, size, || self.value())?.into_any().unbind()),
            DICT => {
                let dict = objects::dict(py)?;
                for _ in 0..size {
                    dict.set_item(self.value()?, self.value()?)?;
                }
                Ok(dict.into_any().unbind())
            }
            _ => Ok(self.references.get_item(size)?.unbind()),
        }
    }

    fn shared_string(&mut self, size: usize) -> PyResult<Py<PyAny>> {
        let py = self.references.py();
        let key = Key::of(self.payload.0, &(0..size));
        let text = self.payload.take(size);
        let Some(key) = key else {
            return objects::text(py, text);
        };
        if let Some(cached) = self.strings.find(&key) {
            return Ok(cached.value.clone_ref(py));
        }
        let value = objects::text(py, text)?;
        self.strings.add(key, value.clone_ref(py));
        Ok(value)
    }

    /// Add the row to a group of the same shape: after the keys, integers are summed and lists concatenated.
    pub fn add_to(&mut self, group: &Bound<'py, PyList>, key_columns: usize) -> PyResult<()> {
        for column in 0..self.skip_head() {
            match self.payload.0[0] {
                KEY_STRING => {
                    self.skip_head();
                    self.payload.varint();
                }
                tag if tag == NONE || column < key_columns => self.value()?.drop_ref(group.py()),
                LIST => {
                    let list = group.get_item(column)?.cast_into_exact::<PyList>()?;
                    (0..self.skip_head()).try_for_each(|_| list.append(self.value()?))?;
                }
                _ => group.set_item(column, group.get_item(column)?.add(self.value()?)?)?,
            }
        }
        Ok(())
    }

    /// Skip a tag, and return its varint.
    fn skip_head(&mut self) -> usize {
        self.payload.byte();
        self.payload.varint() as usize
    }
}
