//! The keys by which strings compare: ISO 8601 times in one form, in UTC. See `themis_server.storage.time_keys`.
//!
//! Index entries hold these keys, so they are a stored format.

use pyo3::prelude::*;
use pyo3::types::PyString;

use crate::objects;

const DATE_BYTES: usize = 10;
const WHOLE_BYTES: usize = 24;
const TEXT_BYTES_MAX: usize = 48;
/// Precedes the digits beyond milliseconds. Ordinary text lacks it, so no other string equals such a key.
const FINER: u8 = 1;
const DAY_MINUTES: i64 = 24 * 60;
const DAY_MS: i64 = DAY_MINUTES * 60_000;
const CYCLE_DAYS: i64 = 146_097;
/// From 0000-03-01 to 1970-01-01.
const EPOCH_DAYS: i64 = 719_468;
const YEAR_MAX: i64 = 9999;

/// A time in UTC.
struct Time<'t> {
    date: [i64; 3],
    minute_of_day: i64,
    second: i64,
    millisecond: i64,
    /// Further digits, without trailing zeros.
    finer: &'t [u8],
}

/// The text of a time.
pub struct Text {
    bytes: [u8; WHOLE_BYTES + TEXT_BYTES_MAX],
    size: usize,
}

impl Text {
    pub fn as_bytes(&self) -> &[u8] {
        &self.bytes[..self.size]
    }
}

/// Return the key of a string; None if it is its own key.
#[inline(always)]
pub fn key(text: &[u8]) -> Option<Text> {
    if text.len() <= DATE_BYTES || text.len() > TEXT_BYTES_MAX || text[4] != b'-' || is_whole_key(text) {
        return None;
    }
    parse(text).map(|time| time.key()).filter(|key| key.as_bytes() != text)
}

/// A shortcut for the usual form, which is its own key whether or not it is a valid time.
#[inline(always)]
fn is_whole_key(text: &[u8]) -> bool {
    text.len() == WHOLE_BYTES && [text[10], text[19], text[23]] == *b"T.Z" && &text[11..23] != b"00:00:00.000"
}

/// Return the key of a Python string; None if it is its own key, or no string.
#[inline(always)]
pub fn key_of(value: &Bound<'_, PyAny>) -> PyResult<Option<Py<PyAny>>> {
    let found = short_text(value).and_then(key);
    found.map(|key| objects::text(value.py(), key.as_bytes())).transpose()
}

/// A long string is not asked for its UTF-8, which Python would keep beside it.
#[inline(always)]
fn short_text<'a>(value: &'a Bound<'_, PyAny>) -> Option<&'a [u8]> {
    let text = value.cast_exact::<PyString>().ok()?;
    // SAFETY: it is a string.
    let size = unsafe { pyo3::ffi::PyUnicode_GetLength(text.as_ptr()) } as usize;
    if !(DATE_BYTES..=TEXT_BYTES_MAX).contains(&size) {
        return None;
    }
    Some(text.to_str().ok()?.as_bytes())
}

#[pyfunction]
#[pyo3(signature = (value, /))]
pub fn time_key(value: &Bound<'_, PyAny>) -> PyResult<Py<PyAny>> {
    Ok(key_of(value)?.unwrap_or_else(|| value.clone().unbind()))
}

#[pyfunction]
#[pyo3(signature = (value, /))]
pub fn is_time(value: &Bound<'_, PyAny>) -> bool {
    short_text(value).and_then(parse).is_some()
}

#[pyfunction]
#[pyo3(signature = (milliseconds, /))]
pub fn time_text(py: Python<'_>, milliseconds: i64) -> PyResult<Option<Py<PyAny>>> {
    let of_day = milliseconds.rem_euclid(DAY_MS);
    let time = date_of(milliseconds.div_euclid(DAY_MS)).map(|date| Time {
        date,
        minute_of_day: of_day / 60_000,
        second: of_day / 1000 % 60,
        millisecond: of_day % 1000,
        finer: &[],
    });
    time.map(|time| objects::text(py, time.whole().as_bytes())).transpose()
}

impl Time<'_> {
    /// Format it with milliseconds and `Z`.
    fn whole(&self) -> Text {
        let mut bytes = [0; WHOLE_BYTES + TEXT_BYTES_MAX];
        bytes[..WHOLE_BYTES].copy_from_slice(b"0000-00-00T00:00:00.000Z");
        let ([year, month, day], minutes) = (self.date, self.minute_of_day);
        let (hour, minute) = (minutes / 60, minutes % 60);
        let fields = [year, month, day, hour, minute, self.second, self.millisecond];
        for (mut number, mut at) in fields.into_iter().zip([4, 7, 10, 13, 16, 19, 23]) {
            while number > 0 {
                at -= 1;
                bytes[at] = b'0' + (number % 10) as u8;
                number /= 10;
            }
        }
        let size = WHOLE_BYTES;
        Text { bytes, size }
    }

    fn key(&self) -> Text {
        let mut key = self.whole();
        if !self.finer.is_empty() {
            key.bytes[WHOLE_BYTES] = FINER;
            key.size += 1 + self.finer.len();
            key.bytes[WHOLE_BYTES + 1..key.size].copy_from_slice(self.finer);
        } else if self.minute_of_day + self.second + self.millisecond == 0 {
            key.size = DATE_BYTES;
        }
        key
    }
}

/// The rest of a text.
struct Cursor<'t>(&'t [u8]);

impl<'t> Cursor<'t> {
    fn skip(&mut self, one_of: &[u8]) -> Option<u8> {
        let (first, rest) = self.0.split_first().filter(|(first, _)| one_of.contains(first))?;
        self.0 = rest;
        Some(*first)
    }

    fn number(&mut self, digits: usize, most: i64) -> Option<i64> {
        let (text, rest) = self.0.split_at_checked(digits)?;
        self.0 = rest;
        let add = |sum, digit: &u8| digit.is_ascii_digit().then(|| 10 * sum + i64::from(digit - b'0'));
        text.iter().try_fold(0, add).filter(|&number| number <= most)
    }

    fn date(&mut self) -> Option<[i64; 3]> {
        let year = self.number(4, YEAR_MAX)?;
        self.skip(b"-")?;
        let month = self.number(2, 12)?;
        self.skip(b"-")?;
        let day = self.number(2, days_of_month(year, month))?;
        (month > 0 && day > 0).then_some([year, month, day])
    }

    /// Read milliseconds and further digits.
    fn fraction(&mut self) -> Option<(i64, &'t [u8])> {
        let (digits, rest) = (self.0).split_at(self.0.iter().take_while(|one| one.is_ascii_digit()).count());
        self.0 = rest;
        let digit = |at| digits.get(at).map_or(0, |one: &u8| i64::from(one - b'0'));
        let end = digits.iter().rposition(|&one| one != b'0').map_or(0, |at| at + 1);
        let finer = digits.get(3..end).unwrap_or_default();
        (!digits.is_empty()).then(|| (100 * digit(0) + 10 * digit(1) + digit(2), finer))
    }

    /// Read how many minutes a zone is ahead of UTC.
    fn offset(&mut self) -> Option<i64> {
        let Some(sign @ (b'+' | b'-')) = self.skip(b"Zz+-") else {
            return Some(0);
        };
        let mut minutes = 60 * self.number(2, 23)?;
        if self.skip(b":").is_some() || !self.0.is_empty() {
            minutes += self.number(2, 59)?;
        }
        Some(if sign == b'+' { minutes } else { -minutes })
    }
}

fn parse(text: &[u8]) -> Option<Time<'_>> {
    let mut rest = Cursor(text);
    let mut time = Time {
        date: rest.date()?,
        minute_of_day: 0,
        second: 0,
        millisecond: 0,
        finer: &[],
    };
    let Some(separator) = rest.skip(b"T ") else {
        return rest.0.is_empty().then_some(time);
    };
    time.minute_of_day = 60 * rest.number(2, 23)?;
    if rest.skip(b":").is_none() {
        return (separator == b'T' && rest.0.is_empty()).then_some(time);
    }
    time.minute_of_day += rest.number(2, 59)?;
    if rest.skip(b":").is_some() {
        time.second = rest.number(2, 59)?;
        if rest.skip(b".").is_some() {
            (time.millisecond, time.finer) = rest.fraction()?;
        }
    }
    time.minute_of_day -= rest.offset()?;
    if !(0..DAY_MINUTES).contains(&time.minute_of_day) {
        time.date = date_of(days_of(time.date) + time.minute_of_day.div_euclid(DAY_MINUTES))?;
        time.minute_of_day = time.minute_of_day.rem_euclid(DAY_MINUTES);
    }
    rest.0.is_empty().then_some(time)
}

fn days_of_month(year: i64, month: i64) -> i64 {
    match month {
        2 => 28 + i64::from(year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)),
        4 | 6 | 9 | 11 => 30,
        _ => 31,
    }
}

/// Return the days since 1970. Here and in `date_of`, a year begins in March, so that it ends with the leap day.
fn days_of([year, month, day]: [i64; 3]) -> i64 {
    let year = year - i64::from(month <= 2);
    let (cycle, year) = (year.div_euclid(400), year.rem_euclid(400));
    let day_of_year = (153 * ((month + 9) % 12) + 2) / 5 + day - 1;
    cycle * CYCLE_DAYS + year * 365 + year / 4 - year / 100 + day_of_year - EPOCH_DAYS
}

/// Return the date so many days after 1970; None outside the years 0 to 9999.
fn date_of(days: i64) -> Option<[i64; 3]> {
    let days = days + EPOCH_DAYS;
    let (cycle, day) = (days.div_euclid(CYCLE_DAYS), days.rem_euclid(CYCLE_DAYS));
    let year = (day - day / 1460 + day / 36_524 - day / (CYCLE_DAYS - 1)) / 365;
    let day_of_year = day - (year * 365 + year / 4 - year / 100);
    let since_march = (5 * day_of_year + 2) / 153;
    let month = (since_march + 2) % 12 + 1;
    let year = cycle * 400 + year + i64::from(month <= 2);
    let day = day_of_year - (153 * since_march + 2) / 5 + 1;
    (0..=YEAR_MAX).contains(&year).then_some([year, month, day])
}
