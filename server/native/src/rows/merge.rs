//! `Merge`: a stable k-way merge of sorted runs, by a tournament tree.

use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;
use pyo3::types::{PyIterator, PyList, PyTuple};

use super::bytes::{put, ByteReader};
use super::codec::RowDecoder;
use super::key::{prefix, Prefix};
use super::segment::{segment, Record};
use crate::json::value_cache::ValueCache;
use crate::objects;

/// The position in a run that has rows left.
struct RunCursor {
    records: PyBackedBytes,
    references: Py<PyTuple>,
    offset: usize,
    segments: Py<PyIterator>,
}

impl RunCursor {
    /// Begin the next segment, if there is one.
    fn open(mut segments: Bound<'_, PyIterator>) -> PyResult<Option<Self>> {
        let Some(segment) = segments.next() else {
            return Ok(None);
        };
        let (records, references) = segment?.extract()?;
        Ok(Some(RunCursor {
            records,
            references,
            offset: 0,
            segments: segments.unbind(),
        }))
    }

    #[inline(always)]
    fn record(&self) -> Record<'_> {
        Record::first(&self.records[self.offset..])
    }

    fn has_references(&self, py: Python<'_>) -> bool {
        self.offset + self.record().whole.len() == self.records.len() && !self.references.bind(py).is_empty()
    }
}

/// The runs, and which has the next row.
struct TournamentTree {
    cursors: Vec<Option<RunCursor>>,
    /// The key prefix and run of each node's winner. The root is at 1, and the leaves are the second half.
    nodes: Vec<(Prefix, usize)>,
}

impl TournamentTree {
    /// The prefix of a run that has ended. No key begins with 0xff.
    const ENDED: Prefix = Prefix::MAX;

    fn new(runs: &Bound<'_, PyList>) -> PyResult<Self> {
        let (mut cursors, mut nodes) = (Vec::new(), Vec::new());
        for run in runs {
            objects::push(&mut cursors, RunCursor::open(run.try_iter()?)?)?;
        }
        objects::reserve(&mut nodes, 2 * cursors.len())?;
        nodes.resize(2 * cursors.len(), (Self::ENDED, 0));
        let mut tournament = TournamentTree { cursors, nodes };
        (0..runs.len()).for_each(|run| tournament.replay(run));
        Ok(tournament)
    }

    #[inline(always)]
    fn key(&self, run: usize) -> Option<&[u8]> {
        self.cursors[run].as_ref().map(|cursor| cursor.record().key)
    }

    /// Update the nodes above a run.
    fn replay(&mut self, run: usize) {
        let (mut node, mut winner) = (
            self.cursors.len() + run,
            (self.key(run).map_or(Self::ENDED, prefix), run),
        );
        while node > 1 {
            self.nodes[node] = winner;
            let other = self.nodes[node ^ 1];
            let loses = match other.0 == winner.0 {
                true => (self.key(other.1), other.1) < (self.key(winner.1), winner.1),
                false => other.0 < winner.0,
            };
            winner = self.nodes[node ^ usize::from(loses)];
            node /= 2;
        }
        self.nodes[1] = winner;
    }

    #[inline(always)]
    fn winner(&self) -> Option<&RunCursor> {
        self.cursors[self.nodes.get(1)?.1].as_ref()
    }

    fn advance(&mut self, py: Python<'_>) -> PyResult<()> {
        let run = self.nodes[1].1;
        if let Some(cursor) = &mut self.cursors[run] {
            cursor.offset += cursor.record().whole.len();
            if cursor.offset == cursor.records.len() {
                self.cursors[run] = RunCursor::open(cursor.segments.bind(py).clone())?;
            }
        }
        self.replay(run);
        Ok(())
    }
}

#[pyclass(module = "themis_native")]
pub struct Merge {
    runs: TournamentTree,
    /// The key of the last row that began a group.
    key: Vec<u8>,
    strings: ValueCache,
    scratch: Vec<u8>,
}

#[pymethods]
impl Merge {
    #[new]
    fn new(runs: &Bound<'_, PyList>) -> PyResult<Self> {
        Ok(Merge {
            runs: TournamentTree::new(runs)?,
            key: Vec::new(),
            strings: ValueCache::new()?,
            scratch: Vec::new(),
        })
    }

    fn next_row(&mut self, py: Python<'_>) -> PyResult<Option<Py<PyAny>>> {
        self.take(py, |mut row| row.value())
    }

    fn next_group<'py>(
        &mut self,
        py: Python<'py>,
        key_columns: usize,
        piece_bytes: usize,
        combine: Option<&Bound<'py, PyAny>>,
    ) -> PyResult<Option<Bound<'py, PyList>>> {
        self.begin_group()?;
        let group = self.next_piece(py, key_columns, piece_bytes)?;
        if let Some(combine) = combine {
            while self.next_of_group().is_some() {
                let pair = [group.clone(), self.next_piece(py, key_columns, piece_bytes)?];
                combine.call1(objects::tuple(
                    py,
                    pair.map(|one| one.expect("the group has a row").unbind()),
                )?)?;
            }
        }
        Ok(group)
    }

    fn next_segment<'py>(&mut self, py: Python<'py>, segment_bytes: usize) -> PyResult<Option<Bound<'py, PyTuple>>> {
        let (mut records, mut references) = (Vec::new(), None);
        while let Some(cursor) = self.runs.winner() {
            put(&mut records, cursor.record().whole)?;
            references = cursor.has_references(py).then(|| cursor.references.clone_ref(py));
            self.runs.advance(py)?;
            if references.is_some() || records.len() >= segment_bytes {
                break;
            }
        }
        (!records.is_empty())
            .then(|| segment(py, &records, references))
            .transpose()
    }

    fn count_keys(&mut self, py: Python<'_>) -> PyResult<usize> {
        let mut count = 0;
        while self.runs.winner().is_some() {
            if count == 0 || self.next_of_group().is_none() {
                self.begin_group()?;
                count += 1;
            }
            self.runs.advance(py)?;
        }
        Ok(count)
    }
}

impl Merge {
    /// Decode the next row in some way; None at the end.
    fn take<'py, T>(
        &mut self,
        py: Python<'py>,
        decode: impl FnOnce(RowDecoder<'_, 'py>) -> PyResult<T>,
    ) -> PyResult<Option<T>> {
        let Some(cursor) = self.runs.winner() else {
            return Ok(None);
        };
        let record = cursor.record();
        let result = decode(RowDecoder {
            key: record.key,
            payload: ByteReader(record.payload),
            references: cursor.references.bind(py),
            strings: &mut self.strings,
            scratch: &mut self.scratch,
        })?;
        self.runs.advance(py)?;
        Ok(Some(result))
    }

    fn begin_group(&mut self) -> PyResult<()> {
        self.key.clear();
        put(
            &mut self.key,
            self.runs.winner().map_or(&[], |cursor| cursor.record().key),
        )
    }

    fn next_of_group(&self) -> Option<&RunCursor> {
        self.runs.winner().filter(|cursor| cursor.record().key == self.key)
    }

    /// Return the next row, plus the following ones of its group as long as they have no references.
    fn next_piece<'py>(
        &mut self,
        py: Python<'py>,
        key_columns: usize,
        piece_bytes: usize,
    ) -> PyResult<Option<Bound<'py, PyList>>> {
        let Some(first) = self.next_row(py)? else {
            return Ok(None);
        };
        let (piece, mut added_bytes) = (first.into_bound(py).cast_into_exact::<PyList>()?, 0);
        while let Some(cursor) = self.next_of_group() {
            added_bytes += cursor.record().payload.len();
            if added_bytes > piece_bytes || cursor.has_references(py) {
                break;
            }
            self.take(py, |mut row| row.add_to(&piece, key_columns))?;
        }
        Ok(Some(piece))
    }
}
