//! `read_samples`: parses one point of each of many time series into columns. A full decoder would allocate five
//! objects per point.
//!
//! ```text
//! [{"tags": {"host": "a"}, "time": [7], "values": {"usage": [0.5]}}, ...]   ->   tags, times, {"usage": [0.5, ...]}
//! ```

use std::str::from_utf8;

use pyo3::prelude::*;
use pyo3::types::PyBytes;

use super::literal::{self, Literal};
use super::walk::{after_blanks, behind, members, value_end};

const FIELDS_MAX: usize = 1000;

#[derive(Default)]
struct Samples<'t> {
    tags: Vec<&'t [u8]>,
    times: Vec<i64>,
    fields: Vec<(&'t str, Vec<Literal<'t>>)>,
}

type Columns<'py> = (Vec<Bound<'py, PyBytes>>, Vec<i64>, Vec<(String, Vec<Py<PyAny>>)>);

/// Parse valid JSON; None if there are too many series, their fields differ, or a value is not simple.
#[pyfunction]
pub fn read_samples<'py>(py: Python<'py>, text: &[u8], count_max: usize) -> PyResult<Option<Columns<'py>>> {
    let Some(found) = read(text, count_max) else {
        return Ok(None);
    };
    let tags = found.tags.iter().map(|text| PyBytes::new(py, text)).collect();
    let fields = found.fields.into_iter().map(|(name, values)| {
        let values = values.into_iter().map(|value| value.object(py));
        Ok((name.to_owned(), values.collect::<PyResult<_>>()?))
    });
    Ok(Some((tags, found.times, fields.collect::<PyResult<_>>()?)))
}

fn read(text: &[u8], count_max: usize) -> Option<Samples<'_>> {
    from_utf8(text).ok()?;
    let (mut found, mut at) = (Samples::default(), behind(text, 0, b'[')?);
    while found.times.len() < count_max {
        let end = value_end(text, at)?;
        found.add(&text[at..end])?;
        if text.get(after_blanks(text, end)) == Some(&b']') {
            return Some(found);
        }
        at = behind(text, end, b',')?;
    }
    None
}

impl<'t> Samples<'t> {
    fn add(&mut self, series: &'t [u8]) -> Option<()> {
        let (mut tags, mut time, mut values) = (None, None, None);
        members(series, |name, place| {
            let member = match name {
                b"tags" => &mut tags,
                b"time" => &mut time,
                b"values" => &mut values,
                _ => return None,
            };
            member.replace(&series[place]).is_none().then_some(())
        })?;
        let Literal::Integer(time) = single_value(time?)? else {
            return None;
        };
        self.add_values(values?)?;
        self.tags.push(tags.unwrap_or(b"{}"));
        self.times.push(time);
        Some(())
    }

    /// The first series defines the fields; every other must have each once, usually in the same order.
    fn add_values(&mut self, values: &'t [u8]) -> Option<()> {
        let (before, mut count) = (self.times.len(), 0);
        members(values, |name, place| {
            let is_named = |(known, _): &(&str, _)| known.as_bytes() == name;
            let in_order = self.fields.get(count).is_some_and(is_named).then_some(count);
            let at = match in_order.or_else(|| self.fields.iter().position(is_named)) {
                None if before == 0 && count < FIELDS_MAX => {
                    self.fields.push((from_utf8(name).ok()?, Vec::new()));
                    count
                }
                known => known?,
            };
            let (_, column) = &mut self.fields[at];
            column.push(single_value(&values[place])?);
            count += 1;
            (column.len() == before + 1).then_some(())
        })?;
        (count == self.fields.len()).then_some(())
    }
}

/// Read an array of one simple value.
fn single_value(text: &[u8]) -> Option<Literal<'_>> {
    literal::read(text.strip_prefix(b"[")?.strip_suffix(b"]")?.trim_ascii())
}
