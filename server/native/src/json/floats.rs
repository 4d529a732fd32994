//! Parses the fractions that a double reproduces digit for digit. The caller keeps the text of all others.
//!
//! A double is printed in the shortest form that identifies it, so `19.9` survives, and `19.90` does not.

use pyo3::prelude::*;
use pyo3::types::PyList;

use super::scaled::Scaled;
use super::swar::non_digit;
use crate::objects;

/// Decimals of up to 15 digits all have different doubles.
const DISTINCT_BELOW: u64 = 10u64.pow(15);
/// No shortest form has more than 17 digits.
const COEFFICIENT_LIMIT: u64 = 10u64.pow(17);
/// The largest power of ten that is a double.
const EXACT_SCALE_MAX: usize = 22;
/// As far as they leave room for a mantissa in 128 bits.
pub const POWERS_OF_FIVE: [u128; 32] = {
    let mut powers = [1; 32];
    let mut at = 1;
    while at < powers.len() {
        powers[at] = powers[at - 1] * 5;
        at += 1;
    }
    powers
};

/// Return the double of a decimal with at most 15 digits, and whether it is printed with the same places.
#[inline(always)]
pub fn of_short(number: Scaled) -> Option<(f64, bool)> {
    let (size, scale) = (u64::try_from(number.coefficient.unsigned_abs()).ok()?, number.scale);
    if size >= DISTINCT_BELOW || scale as usize > EXACT_SCALE_MAX {
        return None;
    }
    let value = halved(size as f64 / POWERS_OF_FIVE[scale as usize] as u64 as f64, scale);
    let prints_alike = scale == 1 || (scale > 1 && size % 10 != 0 && value >= 1e-5);
    Some((if number.coefficient < 0 { -value } else { value }, prints_alike))
}

/// Parse an array of such fractions, as an embedding is; None for any other value.
pub fn read_array<'py>(py: Python<'py>, text: &[u8]) -> PyResult<Option<Bound<'py, PyList>>> {
    let Some(mut rest) = text.strip_prefix(b"[") else {
        return Ok(None);
    };
    let list = objects::list(py)?;
    while let Some((value, after)) = read(rest.trim_ascii_start()) {
        list.append(objects::float(py, value)?)?;
        match after {
            b"]" => return Ok(Some(list)),
            [b',', more @ ..] => rest = more,
            _ => break,
        }
    }
    Ok(None)
}

/// Parse a leading fraction, and return the rest too; None unless its double certainly prints the same digits.
pub fn read(text: &[u8]) -> Option<(f64, &[u8])> {
    let unsigned = text.strip_prefix(b"-").unwrap_or(text);
    if matches!(unsigned, [b'0', b'0'..=b'9', ..]) || unsigned.starts_with(b"0.00000") {
        return None; // not JSON, or printed with an exponent
    }
    let (mut coefficient, mut rest) = digits(unsigned, 0)?;
    let mut scale = 0;
    if let [b'.', fraction @ ..] = rest {
        (coefficient, rest) = digits(fraction, coefficient)?;
        scale = fraction.len() - rest.len();
    }
    if let [b'e' | b'E', exponent @ ..] = rest {
        let (places, after) = digits(exponent.strip_prefix(b"-")?, 0)?;
        (scale, rest) = (scale + usize::try_from(places).ok()?, after);
    }
    if scale == 0 || (coefficient % 10 == 0 && scale > 1) {
        return None;
    }
    let divisor = *POWERS_OF_FIVE.get(scale)?;
    let quotient = if coefficient < DISTINCT_BELOW && scale <= EXACT_SCALE_MAX {
        coefficient as f64 / divisor as u64 as f64
    } else {
        shortest_quotient(coefficient, divisor)?
    };
    let value = halved(quotient, scale as u32);
    Some((if unsigned.len() < text.len() { -value } else { value }, rest))
}

/// Append one or more leading digits to a number.
#[inline(always)]
fn digits(text: &[u8], mut number: u64) -> Option<(u64, &[u8])> {
    let mut rest = text;
    while let Some(eight) = rest.first_chunk().and_then(eight_digits) {
        number = number
            .checked_mul(100_000_000)
            .filter(|&more| more < COEFFICIENT_LIMIT)?
            + eight;
        rest = &rest[8..];
    }
    while let [digit @ b'0'..=b'9', after @ ..] = rest {
        number = number.wrapping_mul(10).wrapping_add(u64::from(digit - b'0'));
        if number >= COEFFICIENT_LIMIT {
            return None;
        }
        rest = after;
    }
    (rest.len() < text.len()).then_some((number, rest))
}

/// Convert eight digits at once, by combining neighbors three times.
#[inline(always)]
fn eight_digits(bytes: &[u8; 8]) -> Option<u64> {
    let word = u64::from_le_bytes(*bytes);
    (non_digit(word) == 0).then(|| {
        let pairs = (word & 0x0f0f_0f0f_0f0f_0f0f).wrapping_mul(10 << 8 | 1) >> 8;
        let fours = (pairs & 0x00ff_00ff_00ff_00ff).wrapping_mul(100 << 16 | 1) >> 16;
        (fours & 0x0000_ffff_0000_ffff).wrapping_mul(10_000 << 32 | 1) >> 32
    })
}

/// Return the double nearest to a quotient; None if a shorter or closer coefficient may give it too.
fn shortest_quotient(coefficient: u64, divisor: u128) -> Option<f64> {
    // Scaled so that the quotient is the mantissa, adjacent doubles are `divisor` apart, and decimals `step`.
    let mut shift = (f64::MANTISSA_DIGITS + divisor.ilog2()).checked_sub(coefficient.ilog2())?;
    if u128::from(coefficient) << shift >= divisor << f64::MANTISSA_DIGITS {
        shift = shift.checked_sub(1)?;
    }
    let dividend = u128::from(coefficient) << shift;
    let mantissa = (dividend + divisor / 2) / divisor;
    if coefficient >= DISTINCT_BELOW {
        let (double, step) = (mantissa * divisor, 1u128 << shift);
        let shorter = u128::from(coefficient - coefficient % 10) << shift;
        let to_shorter = double.abs_diff(shorter).min(double.abs_diff(shorter + 10 * step));
        let spacing = divisor << (mantissa >> f64::MANTISSA_DIGITS); // it doubles at a power of two
        if 2 * double.abs_diff(dividend) >= step || 2 * to_shorter <= spacing {
            return None;
        }
    }
    Some(halved(mantissa as u64 as f64, shift))
}

/// Divide by a power of two, which is exact.
fn halved(value: f64, times: u32) -> f64 {
    value * f64::from_bits(u64::from(f64::MAX_EXP as u32 - 1 - times) << (f64::MANTISSA_DIGITS - 1))
}
