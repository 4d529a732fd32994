//! The binding's error type, before it is converted into a Python exception.

/// A rejected operation. Nothing changed in the group.
#[derive(Debug)]
pub enum Rejection {
    /// Invalid bytes.
    Step(String),
    /// A proposal or similar request that was dropped: stable reason, detail.
    Dropped(&'static str, String),
    /// An index outside the log, or contradicting persisted state.
    Storage(String),
    /// A setting out of range.
    Value(String),
    /// A call out of order.
    Order(&'static str),
}

pub type Outcome<T> = Result<T, Rejection>;

/// A proposal was dropped because of `reason`.
pub fn dropped<T>(reason: &'static str, detail: impl Into<String>) -> Outcome<T> {
    Err(Rejection::Dropped(reason, detail.into()))
}
