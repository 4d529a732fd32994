//! `split_columns`: splits stored entities by top-level attribute, into dictionary-encoded columns of raw JSON.

use std::hash::BuildHasher;

use hashbrown::{DefaultHashBuilder, HashTable};
use pyo3::exceptions::{PyMemoryError, PyOverflowError};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyTuple};

use super::header::entity_of;
use super::walk::members;
use crate::objects;

/// Texts in the layout of an Arrow array.
struct Texts {
    offsets: Vec<i32>,
    data: Vec<u8>,
}

impl Texts {
    fn new() -> Self {
        Texts {
            offsets: vec![0],
            data: Vec::new(),
        }
    }

    fn count(&self) -> usize {
        self.offsets.len() - 1
    }

    #[inline(always)]
    fn get(&self, at: usize) -> &[u8] {
        &self.data[self.offsets[at] as usize..self.offsets[at + 1] as usize]
    }

    fn push(&mut self, text: &[u8]) -> PyResult<()> {
        objects::reserve(&mut self.data, text.len())?;
        self.data.extend_from_slice(text);
        objects::push(&mut self.offsets, as_i32(self.data.len())?)
    }
}

/// Distinct texts, numbered in the order of their arrival.
struct Dictionary {
    texts: Texts,
    /// The hash and the number of each text. With the hash, the table grows without reading them.
    table: HashTable<(u32, u32)>,
    hasher: DefaultHashBuilder,
}

impl Dictionary {
    fn new() -> Self {
        Dictionary {
            texts: Texts::new(),
            table: HashTable::new(),
            hasher: DefaultHashBuilder::default(),
        }
    }

    /// Return the number of a text. A new one is added, unless there are `count_max`.
    #[inline(always)]
    fn number(&mut self, text: &[u8], count_max: usize) -> PyResult<Option<usize>> {
        // The table uses both the lowest and the highest bits.
        let widened = |(hash, _): &(u32, u32)| u64::from(*hash) * (1 << 32 | 1);
        let new = (self.hasher.hash_one(text) as u32, self.texts.count() as u32);
        let is_same = |(hash, at): &(u32, u32)| *hash == new.0 && self.texts.get(*at as usize) == text;
        if let Some((_, at)) = self.table.find(widened(&new), is_same) {
            return Ok(Some(*at as usize));
        }
        if self.texts.count() >= count_max {
            return Ok(None);
        }
        self.table
            .try_reserve(1, widened)
            .map_err(|_| PyMemoryError::new_err(()))?;
        self.texts.push(text)?;
        self.table.insert_unique(widened(&new), new, widened);
        Ok(Some(new.1 as usize))
    }
}

/// The rows that have an attribute, and the number of its value in each.
struct Column {
    rows: Vec<i32>,
    codes: Vec<i32>,
    values: Dictionary,
}

struct Columns {
    names: Dictionary,
    names_max: usize,
    columns: Vec<Column>,
}

impl Columns {
    /// Return the position of an attribute; None if it is left out. Most documents have their members in one order.
    #[inline(always)]
    fn position(&mut self, name: &[u8], likely: usize) -> PyResult<Option<usize>> {
        if likely < self.columns.len() && self.names.texts.get(likely) == name {
            return Ok(Some(likely));
        }
        let found = self.names.number(name, self.names_max)?;
        if found == Some(self.columns.len()) {
            let column = Column {
                rows: Vec::new(),
                codes: Vec::new(),
                values: Dictionary::new(),
            };
            objects::push(&mut self.columns, column)?;
        }
        Ok(found)
    }

    /// Add a row. Its members are taken from the end, since the last value of a repeated name counts.
    fn add(&mut self, row: i32, members: &[(&[u8], &[u8])]) -> PyResult<()> {
        let mut likely = 0;
        for (name, value) in members.iter().rev() {
            let Some(at) = self.position(name, likely)? else {
                continue;
            };
            likely = at + 1;
            let column = &mut self.columns[at];
            if column.rows.last() != Some(&row) {
                let code = column.values.number(value, usize::MAX)?.expect("there is no limit");
                objects::push(&mut column.rows, row)?;
                objects::push(&mut column.codes, as_i32(code)?)?;
            }
        }
        Ok(())
    }
}

/// What `otherwise` returns: the name of an entity, and the name and the JSON of each member.
type Opened<'py> = (Bound<'py, PyBytes>, Vec<(Bound<'py, PyBytes>, Bound<'py, PyBytes>)>);

/// Split entities by attribute.
#[pyfunction]
pub fn split_columns<'py>(
    stored: &Bound<'py, PyList>,
    attributes: Vec<String>,
    attributes_max: usize,
    otherwise: &Bound<'py, PyAny>,
) -> PyResult<Bound<'py, PyTuple>> {
    let py = stored.py();
    let mut found = Columns {
        names: Dictionary::new(),
        names_max: attributes_max,
        columns: Vec::new(),
    };
    for name in &attributes {
        found.position(name.as_bytes(), 0)?;
    }
    let mut entities = Vec::new();
    for one in stored {
        objects::push(&mut entities, one.cast_into::<PyBytes>()?)?;
    }
    let (mut names, mut pairs) = (Texts::new(), Vec::new());
    for (row, one) in entities.iter().enumerate() {
        pairs.clear();
        let name = entity_of(one.as_bytes()).and_then(|entity| {
            let take = |name, value| objects::push(&mut pairs, (name, entity.document.get(value)?)).ok();
            members(entity.document, take).map(|()| entity.name)
        });
        if let Some(name) = name {
            names.push(name)?;
            found.add(as_i32(row)?, &pairs)?;
        } else {
            let (name, opened): Opened<'py> = otherwise.call1((one,))?.extract()?;
            let pairs = opened.iter().map(|(name, value)| (name.as_bytes(), value.as_bytes()));
            names.push(name.as_bytes())?;
            found.add(as_i32(row)?, &pairs.collect::<Vec<_>>())?;
        }
    }
    let columns = objects::list(py)?;
    for (at, column) in found.columns.into_iter().enumerate() {
        if !column.rows.is_empty() {
            let name = objects::text(py, found.names.texts.get(at))?;
            let (rows, codes) = (integers(py, &column.rows)?, integers(py, &column.codes)?);
            let values = buffers(py, &column.values.texts)?;
            columns.append(objects::tuple(py, [name, rows, codes, values])?)?;
        }
    }
    objects::tuple(py, [buffers(py, &names)?, columns.into_any().unbind()])
}

fn as_i32(number: usize) -> PyResult<i32> {
    i32::try_from(number).map_err(|_| PyOverflowError::new_err("the entities must be smaller than 2 GiB together"))
}

fn buffers(py: Python<'_>, texts: &Texts) -> PyResult<Py<PyAny>> {
    let both = [integers(py, &texts.offsets)?, objects::bytes(py, &texts.data)?];
    Ok(objects::tuple(py, both)?.into_any().unbind())
}

fn integers(py: Python<'_>, numbers: &[i32]) -> PyResult<Py<PyAny>> {
    let fill = |place: &mut [u8]| {
        for (bytes, number) in place.chunks_exact_mut(size_of::<i32>()).zip(numbers) {
            bytes.copy_from_slice(&number.to_ne_bytes());
        }
        Ok(())
    };
    Ok(PyBytes::new_with(py, size_of_val(numbers), fill)?.into_any().unbind())
}
