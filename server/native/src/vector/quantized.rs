//! Scalar quantization: a number is `scale * (high + low / 65536)`, with an 8-bit `high` and a 16-bit `low`.
//!
//! The high parts alone bound a dot product at a quarter of the memory traffic of f32; both give f32's precision.

use super::measure::length;

const HIGH_MAX: f64 = 127.0;
const LOW_UNITS: f64 = 65_536.0;
const QUERY_MAX: f64 = 32_767.0;
/// So many products of a high part and a query code fit an i32.
const BLOCK: usize = 512;
/// For vectors with these norms, the norm and the scale stay within the range of f32.
pub const LENGTHS: std::ops::RangeInclusive<f64> = 1e-15..=1e15;

/// Return the size of a record: the norm and the scale as f32, the low parts, then the high parts.
pub fn record_bytes(dimension: usize) -> usize {
    8 + 3 * dimension
}

/// Write a vector into a zeroed record.
pub fn encode(vector: &[f64], record: &mut [u8]) {
    let norm = length(vector.iter().copied());
    if !LENGTHS.contains(&norm) {
        return encode_norm(if norm == 0.0 { 0.0 } else { f32::INFINITY }, record);
    }
    let scale = (vector.iter().fold(0.0, |most, number| number.abs().max(most)) / HIGH_MAX) as f32;
    encode_norm(norm as f32, record);
    record[4..8].copy_from_slice(&scale.to_ne_bytes());
    let (lows, highs) = record[8..].split_at_mut(2 * vector.len());
    let inverse = 1.0 / f64::from(scale);
    for ((number, low), high) in vector.iter().zip(lows.chunks_exact_mut(2)).zip(highs) {
        let scaled = number * inverse;
        let whole = nearest(scaled) as i8;
        *high = whole as u8;
        low.copy_from_slice(&(nearest((scaled - f64::from(whole)) * LOW_UNITS) as i16).to_ne_bytes());
    }
}

/// Write only the norm, which marks a record that has no usable vector.
pub fn encode_norm(norm: f32, record: &mut [u8]) {
    record[..4].copy_from_slice(&norm.to_ne_bytes());
}

/// Prepare a number for a truncating cast, which is much faster than `round` without SSE4.
fn nearest(number: f64) -> f64 {
    number + 0.5f64.copysign(number)
}

/// A query vector in 16 bits per number.
pub struct QuantizedQuery {
    codes: Vec<i16>,
    scale: f64,
    /// The most that the two quantizations can take from a product, in units of the other vector's scale.
    error: f64,
}

impl QuantizedQuery {
    /// `codes` is empty, with room for the vector.
    pub fn new(vector: &[f64], mut codes: Vec<i16>) -> Self {
        let scale = vector.iter().fold(0.0, |most, number| number.abs().max(most)) / QUERY_MAX;
        codes.extend(vector.iter().map(|number| nearest(number / scale) as i16));
        let sum: f64 = vector.iter().map(|number| number.abs()).sum();
        let error = 0.501 * (sum + HIGH_MAX * scale * vector.len() as f64);
        QuantizedQuery { codes, scale, error }
    }

    /// Return an upper bound of `product`.
    pub fn product_bound(&self, highs: &[i8]) -> f64 {
        self.scale * integer_product(highs, &self.codes) as f64 + self.error
    }
}

/// Return the dot product with a query vector, in units of the scale.
pub fn product(highs: &[i8], lows: &[i16], to: &[f64]) -> f64 {
    let numbers = highs.iter().zip(lows).zip(to);
    numbers.fold(0.0, |sum, ((&high, &low), other)| {
        sum + (f64::from(high) + f64::from(low) / LOW_UNITS) * other
    })
}

fn integer_product(highs: &[i8], codes: &[i16]) -> i64 {
    #[cfg(target_arch = "x86_64")]
    if is_x86_feature_detected!("avx2") {
        #[target_feature(enable = "avx2")]
        unsafe fn with_avx2(highs: &[i8], codes: &[i16]) -> i64 {
            portable_product(highs, codes)
        }
        // SAFETY: the processor has the feature.
        return unsafe { with_avx2(highs, codes) };
    }
    portable_product(highs, codes)
}

/// The compiler vectorizes this, since it has no overflow checks.
#[inline(always)]
fn portable_product(highs: &[i8], codes: &[i16]) -> i64 {
    let mut total = 0;
    for (highs, codes) in highs.chunks(BLOCK).zip(codes.chunks(BLOCK)) {
        let mut sum = 0i32;
        for (&high, &code) in highs.iter().zip(codes) {
            sum = sum.wrapping_add(i32::from(high).wrapping_mul(i32::from(code)));
        }
        total += i64::from(sum);
    }
    total
}
