//! `Scaled`: a decimal of up to 38 digits, as an integer and a number of decimal places.

use super::floats::POWERS_OF_FIVE;

const POWERS_OF_TEN: [i128; 39] = {
    let mut powers = [1; 39];
    let mut at = 1;
    while at < powers.len() {
        powers[at] = powers[at - 1] * 10;
        at += 1;
    }
    powers
};
const FRACTION_BITS: u32 = f64::MANTISSA_DIGITS - 1;
/// Most amounts have at most this many places.
const COMMON_SCALE_MAX: u32 = 4;

#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Scaled {
    pub coefficient: i128,
    pub scale: u32,
}

impl Scaled {
    pub fn new(coefficient: i128, scale: u32) -> Self {
        Scaled { coefficient, scale }
    }

    /// Parse a JSON number; None if it is too long, or has a positive exponent beyond its places.
    pub fn parse(text: &str) -> Option<Self> {
        let (mantissa, exponent) = match text.bytes().position(|byte| byte | 0x20 == b'e') {
            Some(at) => (&text[..at], text[at + 1..].parse::<i16>().ok()?),
            None => (text, 0),
        };
        let unsigned = mantissa.strip_prefix('-').unwrap_or(mantissa);
        if unsigned.len() >= POWERS_OF_TEN.len() {
            return None;
        }
        let (mut coefficient, mut places) = (0i128, 0);
        for (at, byte) in unsigned.bytes().enumerate() {
            match byte {
                b'0'..=b'9' => coefficient = coefficient.wrapping_mul(10).wrapping_add(i128::from(byte - b'0')),
                b'.' => places = (unsigned.len() - at - 1) as i32,
                _ => return None,
            }
        }
        let scale = u32::try_from(places - i32::from(exponent)).ok()?;
        let sign = if unsigned.len() < mantissa.len() { -1 } else { 1 };
        (scale < POWERS_OF_TEN.len() as u32).then(|| Scaled::new(coefficient.wrapping_mul(sign), scale))
    }

    /// Return the decimal that a double is printed as, with at least one place; None if it is very large or small.
    #[inline(always)]
    pub fn shortest(value: f64) -> Option<Self> {
        if value == 0.0 {
            return Some(Scaled::new(0, 1));
        }
        let bits = value.abs().to_bits();
        // The double is `mantissa / 2^halvings`.
        let mantissa = bits & ((1 << FRACTION_BITS) - 1) | 1 << FRACTION_BITS;
        let halvings = (f64::MAX_EXP as u32 - 1 + FRACTION_BITS).checked_sub((bits >> FRACTION_BITS) as u32)?;
        if halvings >= u128::BITS - 1 {
            return None;
        }
        let mut scale = 1;
        let (coefficient, is_exact) = loop {
            if let Some(found) = identifying(mantissa, halvings, scale, *POWERS_OF_FIVE.get(scale as usize)?) {
                break found;
            }
            scale += 1;
            // If a scale does not identify the double, no smaller one does. This one gives about 15 digits.
            let long = halvings.saturating_sub(4) * 77 / 256;
            if scale == COMMON_SCALE_MAX + 1 && long > scale {
                let power = POWERS_OF_FIVE.get(long as usize);
                if power.is_some_and(|&power| identifying(mantissa, halvings, long, power).is_none()) {
                    scale = long + 1;
                }
            }
        };
        // Below a power of two, doubles are twice as dense.
        let coefficient = (is_exact || !mantissa.is_power_of_two()).then_some(coefficient as i128)?;
        Some(Scaled::new(if value < 0.0 { -coefficient } else { coefficient }, scale))
    }

    #[inline(always)]
    pub fn plus(self, other: Self) -> Option<Self> {
        let scale = self.scale.max(other.scale);
        Some(Scaled::new(
            self.at_scale(scale)?.checked_add(other.at_scale(scale)?)?,
            scale,
        ))
    }

    #[inline(always)]
    pub fn minus(self, other: Self) -> Option<Self> {
        self.plus(Scaled::new(other.coefficient.checked_neg()?, other.scale))
    }

    #[inline(always)]
    pub fn times(self, other: Self) -> Option<Self> {
        let scale = self.scale + other.scale;
        let coefficient = product(self.coefficient, other.coefficient)?;
        (scale < POWERS_OF_TEN.len() as u32).then_some(Scaled::new(coefficient, scale))
    }

    #[inline(always)]
    fn at_scale(self, scale: u32) -> Option<i128> {
        match scale - self.scale {
            0 => Some(self.coefficient),
            more => product(self.coefficient, *POWERS_OF_TEN.get(more as usize)?),
        }
    }

    /// Return it as JSON, with all its places.
    pub fn text(self) -> String {
        let places = self.scale as usize;
        let mut text = String::with_capacity(POWERS_OF_TEN.len() + 3);
        let digits = match u64::try_from(self.coefficient.unsigned_abs()) {
            Ok(short) => short.to_string(),
            Err(_) => self.coefficient.unsigned_abs().to_string(),
        };
        if self.coefficient < 0 {
            text.push('-');
        }
        text.extend((digits.len()..=places).map(|_| '0'));
        text.push_str(&digits);
        if places > 0 {
            text.insert(text.len() - places, '.');
        }
        text
    }
}

/// Checking a product of 128 bits for overflow is slow.
#[inline(always)]
fn product(left: i128, right: i128) -> Option<i128> {
    match (i64::try_from(left), i64::try_from(right)) {
        (Ok(left), Ok(right)) => Some(i128::from(left).wrapping_mul(right.into())),
        _ => left.checked_mul(right),
    }
}

/// Round a double to a scale, given five to that power; None unless that is nearer to it than to its neighbors.
/// Also return whether nothing was rounded.
#[inline(always)]
fn identifying(mantissa: u64, halvings: u32, scale: u32, power: u128) -> Option<(u128, bool)> {
    // In these units, adjacent doubles are `power` apart, and decimals `step`.
    let double = u128::from(mantissa).wrapping_mul(power);
    if halvings <= scale {
        return Some((double << (scale - halvings), true));
    }
    let (shift, step) = (halvings - scale, 1u128 << (halvings - scale));
    let (below, rest) = (double >> shift, double & (step - 1));
    let rounds_up = 2 * rest > step || (2 * rest == step && below % 2 == 1);
    let error = if rounds_up { step - rest } else { rest };
    (2 * error < power).then_some((below + u128::from(rounds_up), error == 0))
}
