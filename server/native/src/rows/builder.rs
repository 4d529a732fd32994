//! `RunBuilder`: packs rows, and sorts them into a run.

use pyo3::prelude::*;
use pyo3::types::{PyIterator, PyList, PyTuple};

use super::bytes::{put, put_sized};
use super::codec::RowEncoder;
use super::key::{prefix, Prefix};
use super::segment::{segment, Record};
use crate::objects;

struct Entry {
    prefix: Prefix,
    /// Where the record is in `records`.
    offset: usize,
    references: Option<Py<PyTuple>>,
}

#[pyclass(module = "themis_native")]
pub struct RunBuilder {
    descending: Vec<bool>,
    encoder: RowEncoder,
    records: Vec<u8>,
    entries: Vec<Entry>,
}

#[pymethods]
impl RunBuilder {
    #[new]
    fn new(descending: Vec<bool>) -> Self {
        RunBuilder {
            descending,
            encoder: RowEncoder::default(),
            records: Vec::new(),
            entries: Vec::new(),
        }
    }

    fn fill(&mut self, py: Python<'_>, rows: Bound<'_, PyIterator>, run_bytes: usize) -> PyResult<bool> {
        for row in rows {
            self.encoder.row(&row?, &self.descending)?;
            let RowEncoder {
                key,
                payload,
                references,
            } = &mut self.encoder;
            let entry = Entry {
                prefix: prefix(key),
                offset: self.records.len(),
                references: match references.len() {
                    0 => None,
                    _ => Some(objects::tuple(py, references.drain(..))?.unbind()),
                },
            };
            put_sized(&mut self.records, key)?;
            put_sized(&mut self.records, payload)?;
            objects::push(&mut self.entries, entry)?;
            if self.records.len() + size_of_val(self.entries.as_slice()) >= run_bytes {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn finish<'py>(&mut self, py: Python<'py>, segment_bytes: usize, limit: usize) -> PyResult<Bound<'py, PyList>> {
        let record = |entry: &Entry| Record::first(&self.records[entry.offset..]);
        // The offset makes it stable; a stable sort would allocate, and abort at the memory limit.
        self.entries.sort_unstable_by(|one, other| {
            let rest = || (record(one).key, one.offset).cmp(&(record(other).key, other.offset));
            one.prefix.cmp(&other.prefix).then_with(rest)
        });
        self.entries.truncate(limit);
        let (run, count, mut records) = (objects::list(py)?, self.entries.len(), Vec::new());
        for (number, entry) in (1..).zip(self.entries.drain(..)) {
            put(&mut records, record(&entry).whole)?;
            if entry.references.is_some() || records.len() >= segment_bytes || number == count {
                run.append(segment(py, &records, entry.references)?)?;
                records.clear();
            }
        }
        self.records.clear();
        Ok(run)
    }
}
