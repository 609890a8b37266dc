//! The progress of a partition or task, with `None` in place of the C struct's special values.

use crate::abi::{self, RawProgress};

/// How a group gets on with a partition or task. `None` means unknown, which is the default.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Progress {
    /// How long the first uncommitted record has waited, or 0 if there is none.
    pub age_ms: Option<i64>,
    /// That record was there before the host's history begins, and so may be older.
    pub age_is_lower_bound: bool,
    /// When a run last found the committed offset higher than before, in milliseconds since 1970.
    pub advanced_ms: Option<i64>,
    /// Offsets per second.
    pub commit_rate: Option<f64>,
    /// An operator has paused it.
    pub paused: bool,
}

impl Progress {
    pub(crate) fn from_raw(raw: &RawProgress) -> Self {
        Self {
            age_ms: (raw.age_ms >= 0).then_some(raw.age_ms),
            age_is_lower_bound: raw.flags & abi::PROGRESS_AGE_AT_LEAST != 0,
            advanced_ms: (raw.advanced_ms != 0).then_some(raw.advanced_ms),
            commit_rate: (raw.commit_rate >= 0.0).then_some(raw.commit_rate),
            paused: raw.flags & abi::PROGRESS_PAUSED != 0,
        }
    }

    #[cfg(feature = "testing")]
    pub(crate) fn to_raw(self) -> RawProgress {
        RawProgress {
            age_ms: self.age_ms.unwrap_or(-1),
            advanced_ms: self.advanced_ms.unwrap_or(0),
            commit_rate: self.commit_rate.unwrap_or(-1.0),
            flags: (if self.paused { abi::PROGRESS_PAUSED } else { 0 })
                | (if self.age_is_lower_bound { abi::PROGRESS_AGE_AT_LEAST } else { 0 }),
            reserved: 0,
        }
    }
}
