//! Writes and reads bytes and varints. Writing raises MemoryError where a `Vec` would abort.

use pyo3::prelude::*;

use crate::objects::reserve;

#[inline(always)]
pub fn put(out: &mut Vec<u8>, bytes: &[u8]) -> PyResult<()> {
    reserve(out, bytes.len())?;
    out.extend_from_slice(bytes);
    Ok(())
}

#[inline(always)]
pub fn put_varint(out: &mut Vec<u8>, mut value: u64) -> PyResult<()> {
    while value >= 0x80 {
        put(out, &[value as u8 | 0x80])?;
        value >>= 7;
    }
    put(out, &[value as u8])
}

/// Write bytes after their length.
#[inline(always)]
pub fn put_sized(out: &mut Vec<u8>, bytes: &[u8]) -> PyResult<()> {
    put_varint(out, bytes.len() as u64)?;
    put(out, bytes)
}

/// The unread rest of bytes that this process has written.
pub struct ByteReader<'a>(pub &'a [u8]);

impl<'a> ByteReader<'a> {
    #[inline(always)]
    pub fn take(&mut self, count: usize) -> &'a [u8] {
        let (taken, rest) = self.0.split_at(count);
        self.0 = rest;
        taken
    }

    #[inline(always)]
    pub fn byte(&mut self) -> u8 {
        self.take(1)[0]
    }

    #[inline(always)]
    pub fn varint(&mut self) -> u64 {
        let (mut value, mut shift) = (0, 0);
        loop {
            let byte = self.byte();
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return value;
            }
            shift += 7;
        }
    }

    #[inline(always)]
    pub fn sized(&mut self) -> &'a [u8] {
        let count = self.varint() as usize;
        self.take(count)
    }
}
