//! The fast paths of exact decimal arithmetic, on the numbers of `storage/exact_json.py`.
//!
//! They cover what fits `Scaled`, and leave the rest to Python's `decimal`.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyFloat, PyInt, PyString, PyType};
use pyo3::{ffi, intern};

use super::floats;
use super::scaled::Scaled;
use crate::objects;

/// Makes numbers from JSON texts and from exact results.
#[pyclass(frozen, module = "themis_native")]
pub struct Decimals {
    /// The class for a text that has the value of its double, and for one that has not.
    classes: [Py<PyType>; 2],
    otherwise: Py<PyAny>,
}

#[pymethods]
impl Decimals {
    #[new]
    fn new(py: Python<'_>, exact: Py<PyType>, long: Py<PyType>, otherwise: Py<PyAny>) -> PyResult<Self> {
        if !(exact.bind(py).is_subclass_of::<PyFloat>()? && long.bind(py).is_subclass_of::<PyFloat>()?) {
            return Err(PyValueError::new_err("the classes must derive from float"));
        }
        let classes = [exact, long];
        Ok(Decimals { classes, otherwise })
    }

    #[pyo3(signature = (text, /))]
    fn parse(&self, text: &Bound<'_, PyString>) -> PyResult<Py<PyAny>> {
        let digits = text.to_str()?;
        if let Some((value, [])) = floats::read(digits.as_bytes()) {
            return objects::float(text.py(), value);
        }
        match Scaled::parse(digits).and_then(|number| classify(number, digits)) {
            Some((value, is_long)) => self.with_text(value, is_long, text),
            None => self.otherwise.call1(text.py(), (text,)),
        }
    }

    #[pyo3(signature = (numbers, /))]
    fn sum(&self, numbers: &Bound<'_, PyAny>) -> PyResult<Option<Py<PyAny>>> {
        let mut total = Scaled::new(0, 0);
        for number in numbers.try_iter()? {
            match operand(&number?).and_then(|number| total.plus(number)) {
                Some(more) => total = more,
                None => return Ok(None),
            }
        }
        self.object(numbers.py(), total)
    }
}

impl Decimals {
    /// None for an integer beyond 64 bits.
    #[inline(always)]
    fn object(&self, py: Python<'_>, number: Scaled) -> PyResult<Option<Py<PyAny>>> {
        if number.scale == 0 {
            let integer = i64::try_from(number.coefficient).ok();
            return integer.map(|integer| objects::integer(py, integer)).transpose();
        }
        match floats::of_short(number) {
            Some((value, true)) => objects::float(py, value).map(Some),
            Some((value, false)) => self.with_text(value, false, &string(py, number)?).map(Some),
            None => self.parse(&string(py, number)?).map(Some),
        }
    }

    /// Make an instance without running the Python code of its class.
    fn with_text(&self, value: f64, is_long: bool, text: &Bound<'_, PyString>) -> PyResult<Py<PyAny>> {
        let py = text.py();
        let arguments = objects::tuple(py, [objects::float(py, value)?])?;
        // SAFETY: this is `float.__new__`, which takes any subclass, and returns a new reference or null.
        let number = unsafe {
            let slot = ffi::PyType_GetSlot(&raw mut ffi::PyFloat_Type, ffi::Py_tp_new);
            let new = std::mem::transmute::<*mut std::ffi::c_void, ffi::newfunc>(slot);
            let class = self.classes[usize::from(is_long)].as_ptr().cast();
            Bound::from_owned_ptr_or_err(py, new(class, arguments.as_ptr(), std::ptr::null_mut()))?
        };
        number.setattr(intern!(py, "text"), text)?;
        Ok(number.unbind())
    }
}

fn string(py: Python<'_>, number: Scaled) -> PyResult<Bound<'_, PyString>> {
    PyString::from_bytes(py, number.text().as_bytes())
}

/// Return the double of a text, and whether it rounds the number; None if that cannot be told here.
fn classify(number: Scaled, text: &str) -> Option<(f64, bool)> {
    if let Some((value, _)) = floats::of_short(number).filter(|_| number.coefficient != 0) {
        return Some((value, false));
    }
    let value = text.parse().ok()?;
    Some((value, Scaled::shortest(value)?.minus(number)?.coefficient != 0))
}

/// Whether a JSON number with a fraction or an exponent certainly has the value of its double.
pub fn is_short(text: &[u8]) -> bool {
    let classified = |text| classify(Scaled::parse(text)?, text);
    matches!(floats::read(text), Some((_, [])))
        || matches!(std::str::from_utf8(text).ok().and_then(classified), Some((_, false)))
}

/// Whether a JSON text may have a number that its double rounds.
#[pyfunction]
#[pyo3(signature = (json, /))]
pub fn may_have_long_decimal(json: &[u8]) -> bool {
    let mut rest = json;
    while let [first, after @ ..] = rest {
        rest = match first {
            b'"' => after_string(after),
            b'-' | b'0'..=b'9' => {
                let is_part = |byte: &&u8| matches!(byte, b'0'..=b'9' | b'.' | b'e' | b'E' | b'+' | b'-');
                let (number, after) = rest.split_at(1 + after.iter().take_while(is_part).count());
                if !number[1..].iter().all(u8::is_ascii_digit) && !is_short(number) {
                    return true;
                }
                after
            }
            _ => after,
        };
    }
    false
}

fn after_string(mut rest: &[u8]) -> &[u8] {
    while let Some(at) = memchr::memchr2(b'"', b'\\', rest) {
        if rest[at] == b'"' {
            return &rest[at + 1..];
        }
        rest = rest.get(at + 2..).unwrap_or_default();
    }
    &[]
}

#[inline(always)]
fn operand(value: &Bound<'_, PyAny>) -> Option<Scaled> {
    if let Ok(float) = value.cast_exact::<PyFloat>() {
        Scaled::shortest(float.value())
    } else if let Ok(integer) = value.cast_exact::<PyInt>() {
        Some(Scaled::new(integer.extract::<i64>().ok()?.into(), 0))
    } else {
        let text = value
            .cast::<PyFloat>()
            .ok()?
            .getattr(intern!(value.py(), "text"))
            .ok()?;
        Scaled::parse(text.cast::<PyString>().ok()?.to_str().ok()?)
    }
}

/// The operator `+`, `-` or `*` of queries.
#[pyclass(frozen, module = "themis_native")]
pub struct DecimalOperator {
    decimals: Py<Decimals>,
    symbol: char,
    otherwise: Py<PyAny>,
}

#[pymethods]
impl DecimalOperator {
    #[new]
    fn new(decimals: Py<Decimals>, symbol: char, otherwise: Py<PyAny>) -> PyResult<Self> {
        if !"+-*".contains(symbol) {
            return Err(PyValueError::new_err("the operator must be +, - or *"));
        }
        Ok(DecimalOperator {
            decimals,
            symbol,
            otherwise,
        })
    }

    #[pyo3(signature = (run, left, right, /))]
    fn apply(&self, run: &Bound<'_, PyAny>, left: &Bound<'_, PyAny>, right: &Bound<'_, PyAny>) -> PyResult<Py<PyAny>> {
        let result = operand(left)
            .zip(operand(right))
            .and_then(|(left, right)| match self.symbol {
                '+' => left.plus(right),
                '-' => left.minus(right),
                _ => left.times(right),
            });
        match result.map_or(Ok(None), |number| self.decimals.get().object(run.py(), number))? {
            Some(number) => Ok(number),
            None => self.otherwise.call1(run.py(), (run, left, right)),
        }
    }
}
