//! Sorts, groups and deduplicates a query's rows as packed bytes.
//!
//! Millions of Python objects miss the processor's cache at every step. Packed rows are a fraction of their size, and
//! are read and written in sequence.
//!
//! ```text
//! rows -> RunBuilder -> sorted runs of segments (in memory or on disk) -> Merge -> rows or groups
//! ```

mod builder;
mod bytes;
mod codec;
mod key;
mod key_set;
mod merge;
mod segment;

pub use builder::RunBuilder;
pub use key_set::KeySet;
pub use merge::Merge;
