//! Parses the header of a stored entity. The formats are described in storage/values.py.

const HEADER_BYTES: usize = 12;
const PLAIN: u8 = 1;
const SECTIONED: u8 = 2;
const NAMED: u8 = 1;

/// Return the document; None for a rare or unknown format.
#[inline(always)]
pub fn document_of(stored: &[u8]) -> Option<&[u8]> {
    match *stored.first_chunk()? {
        [PLAIN, 0] => stored.get(HEADER_BYTES..),
        [SECTIONED, NAMED] => {
            let length = *stored.get(HEADER_BYTES)?;
            stored.get(HEADER_BYTES + 1 + usize::from(length)..)
        }
        _ => None,
    }
}

/// The parts of a stored entity.
#[derive(Debug, PartialEq)]
pub struct Entity<'s> {
    pub version: u64,
    /// Empty if it has none.
    pub name: &'s [u8],
    pub document: &'s [u8],
}

/// Return all parts; None as for `document_of`.
pub fn entity_of(stored: &[u8]) -> Option<Entity<'_>> {
    let document = document_of(stored)?;
    let (header, name) = stored
        .get(..stored.len() - document.len())?
        .split_at_checked(HEADER_BYTES)?;
    Some(Entity {
        version: u64::from_be_bytes(*header.last_chunk()?),
        name: name.get(1..).unwrap_or_default(),
        document,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entity_has_a_version_and_perhaps_a_name() {
        let entity = |name| Entity {
            version: 263,
            name,
            document: b"{}",
        };
        assert_eq!(entity_of(b"\x01\0\0\0\0\0\0\0\0\0\x01\x07{}"), Some(entity(b"")));
        assert_eq!(
            entity_of(b"\x02\x01\0\0\0\0\0\0\0\0\x01\x07\x02ab{}"),
            Some(entity(b"ab"))
        );
    }

    #[test]
    fn both_common_forms_are_known() {
        assert_eq!(document_of(b"\x01\0\0\0\0\0\0\0\0\0\0\x07{}"), Some(&b"{}"[..]));
        assert_eq!(document_of(b"\x02\x01\0\0\0\0\0\0\0\0\0\x07\x02ab{}"), Some(&b"{}"[..]));
    }

    #[test]
    fn unknown_and_truncated_formats_are_rejected() {
        for stored in [
            &b""[..],
            b"\x01",
            b"\x01\0\0",
            b"\x02\x01\0\0\0\0\0\0\0\0\0\x07",
            b"\x02\x01\0\0\0\0\0\0\0\0\0\x07\x03ab",
            b"\x02\x04\0\0\0\0\0\0\0\0\0\x07{}",
            b"\x01\x01\0\0\0\0\0\0\0\0\0\x07{}",
            b"\x03\0\0\0\0\0\0\0\0\0\0\x07{}",
        ] {
            assert_eq!(document_of(stored), None, "{stored:?}");
        }
    }
}
