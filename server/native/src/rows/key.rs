//! Normalized keys: bytes that compare as AQL compares the values (`query/values/order.py`).
//!
//! No key is a prefix of another, so keys can be concatenated, and inverting one reverses its order.

use std::cmp::Ordering;

use pyo3::exceptions::{PyRecursionError, PyTypeError};
use pyo3::intern;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyFloat, PyInt, PyList, PyString};

use super::bytes::put;
use crate::{objects, times};

const END: u8 = 0;
const NULL: u8 = 1;
const FALSE: u8 = 2;
const NUMBER: u8 = 4;
const STRING: u8 = 5;
const ARRAY: u8 = 6;
const OBJECT: u8 = 7;
const DEPTH_MAX: usize = 5000;

/// The first bytes of a key, which decide most comparisons.
pub type Prefix = u128;

#[inline(always)]
pub fn prefix(key: &[u8]) -> Prefix {
    Prefix::from_be_bytes(key.first_chunk().copied().unwrap_or_else(|| {
        let mut padded = [0; size_of::<Prefix>()];
        padded[..key.len()].copy_from_slice(key);
        padded
    }))
}

/// Append the key of a value.
pub fn write(out: &mut Vec<u8>, value: &Bound<'_, PyAny>, is_descending: bool) -> PyResult<()> {
    let start = out.len();
    write_value(out, value, 0)?;
    if is_descending {
        invert(&mut out[start..]);
    }
    Ok(())
}

fn invert(key: &mut [u8]) {
    key.iter_mut().for_each(|byte| *byte = !*byte);
}

/// Append the UTF-8 of the string whose key, in either direction, is `key`.
pub fn read_string(out: &mut Vec<u8>, key: &[u8]) -> PyResult<()> {
    let mask = key[0] ^ STRING;
    objects::reserve(out, key.len())?;
    out.extend(key[1..key.len() - 1].iter().map(|byte| (byte ^ mask).wrapping_sub(1)));
    Ok(())
}

fn write_value(out: &mut Vec<u8>, value: &Bound<'_, PyAny>, depth: usize) -> PyResult<()> {
    if let Ok(text) = value.cast_exact::<PyString>() {
        write_string(out, text, true)
    } else if let Ok(integer) = value.cast_exact::<PyInt>() {
        write_integer(out, integer)
    } else if let Ok(float) = value.cast::<PyFloat>() {
        write_float(out, float)
    } else if value.is_none() {
        put(out, &[NULL])
    } else if let Ok(flag) = value.cast_exact::<PyBool>() {
        put(out, &[FALSE + u8::from(flag.is_true())])
    } else if depth >= DEPTH_MAX {
        Err(PyRecursionError::new_err("a key is nested too deeply"))
    } else if let Ok(array) = value.cast_exact::<PyList>() {
        write_array(out, array, depth + 1)
    } else if let Ok(object) = value.cast_exact::<PyDict>() {
        write_object(out, object, depth + 1)
    } else {
        Err(PyTypeError::new_err(format!("not an AQL value: {}", value.get_type())))
    }
}

/// UTF-8 has no byte 0xff, so adding 1 to each frees 0 for the end. A name is never a time.
fn write_string(out: &mut Vec<u8>, text: &Bound<'_, PyString>, is_value: bool) -> PyResult<()> {
    let with_surrogates;
    let utf8 = match text.to_str() {
        Ok(valid) => valid.as_bytes(),
        Err(_) => {
            with_surrogates = text.call_method1("encode", ("utf-8", "surrogatepass"))?;
            with_surrogates.cast::<PyBytes>()?.as_bytes()
        }
    };
    let time = if is_value { times::key(utf8) } else { None };
    let utf8 = time.as_ref().map_or(utf8, times::Text::as_bytes);
    objects::reserve(out, utf8.len() + 2)?;
    out.push(STRING);
    out.extend(utf8.iter().map(|byte| byte.wrapping_add(1)));
    out.push(END);
    Ok(())
}

fn write_integer(out: &mut Vec<u8>, integer: &Bound<'_, PyInt>) -> PyResult<()> {
    if let Ok(small) = integer.extract::<i64>() {
        let side = i128::from(small).cmp(&(small as f64 as i128));
        return write_number(out, small as f64, side, || Ok(small.to_string()));
    }
    let nearest: f64 = integer.extract()?;
    write_number(out, nearest, integer.compare(nearest)?, || integer.repr()?.extract())
}

/// Subclasses of float are the numbers of `storage/exact_json.py`.
fn write_float(out: &mut Vec<u8>, float: &Bound<'_, PyFloat>) -> PyResult<()> {
    let side = match float.is_exact_instance_of::<PyFloat>() {
        true => 0,
        false => float.getattr(intern!(float.py(), "side"))?.extract::<i8>()?,
    };
    write_number(out, float.value(), side.cmp(&0), || float.repr()?.extract())
}

/// A number is the nearest double and the side of it on which it lies; if on either, its digits follow.
#[inline(always)]
fn write_number(out: &mut Vec<u8>, nearest: f64, side: Ordering, text: impl Fn() -> PyResult<String>) -> PyResult<()> {
    let bits = (nearest + 0.0).to_bits(); // -0.0 becomes 0.0
    let ordered = if nearest < 0.0 { !bits } else { bits | 1 << 63 };
    put(out, &[NUMBER])?;
    put(out, &ordered.to_be_bytes())?;
    put(out, &[(side as i8 + 1) as u8])?;
    match side {
        Ordering::Equal => Ok(()),
        _ => write_digits(out, &text()?),
    }
}

/// Write the magnitude and the significant digits of a number other than 0, inverted if it is negative.
fn write_digits(out: &mut Vec<u8>, text: &str) -> PyResult<()> {
    let (start, unsigned) = (out.len(), text.trim_start_matches('-'));
    let (mantissa, exponent) = unsigned.split_once('e').unwrap_or((unsigned, "0"));
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let digits = [whole, fraction].concat();
    let significant = digits.trim_start_matches('0');
    let magnitude = exponent.parse::<i64>()? + significant.len() as i64 - fraction.len() as i64;
    put(out, &(magnitude ^ i64::MIN).to_be_bytes())?;
    put(out, significant.trim_end_matches('0').as_bytes())?;
    put(out, &[END])?;
    if unsigned.len() < text.len() {
        out[start..].iter_mut().for_each(|byte| *byte = !*byte);
    }
    Ok(())
}

/// Trailing nulls do not count.
fn write_array(out: &mut Vec<u8>, array: &Bound<'_, PyList>, depth: usize) -> PyResult<()> {
    put(out, &[ARRAY])?;
    let mut end = out.len();
    for element in array {
        write_value(out, &element, depth)?;
        if !element.is_none() {
            end = out.len();
        }
    }
    out.truncate(end);
    put(out, &[END])
}

/// Null attributes do not count. Names descend: the object with the later name has null for the earlier one.
fn write_object(out: &mut Vec<u8>, object: &Bound<'_, PyDict>, depth: usize) -> PyResult<()> {
    let names = objects::list(object.py())?;
    for (name, value) in object {
        if !value.is_none() {
            names.append(name)?;
        }
    }
    names.sort()?;
    put(out, &[OBJECT])?;
    for name in names {
        let start = out.len();
        write_string(out, name.cast()?, false)?;
        invert(&mut out[start..]);
        write_value(out, &object.as_any().get_item(name)?, depth)?;
    }
    put(out, &[END])
}
