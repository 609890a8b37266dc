//! Keeps the memo and the reasons of a test run, within the host's limits.

use super::Item;
use crate::abi::{self, Str};
use crate::arrays::array;
use crate::{Error, Result};
use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::ffi::c_void;

#[derive(Debug, Default)]
pub(super) struct FakeOutput {
    pub memo: RefCell<Vec<u8>>,
    pub reasons: RefCell<BTreeMap<Item, String>>,
    /// The partitions or tasks of the view.
    units: RefCell<Vec<Item>>,
    is_running: Cell<bool>,
}

impl FakeOutput {
    pub fn table(&self) -> abi::RunOutput {
        abi::RunOutput {
            struct_size: size_of::<abi::RunOutput>() as u32,
            this: std::ptr::from_ref(self).cast_mut().cast(),
            remember: Some(remember),
            explain: Some(explain),
        }
    }

    /// Forgets the last run, and takes the partitions or tasks of the next.
    pub fn reset(&self, units: Vec<Item>) {
        self.memo.take();
        self.reasons.take();
        self.units.replace(units);
    }

    /// As on a host, the table does nothing outside `assign`.
    pub fn during(&self, assign: impl FnOnce() -> i32) -> i32 {
        self.is_running.set(true);
        let code = assign();
        self.is_running.set(false);
        code
    }

    pub fn validate(&self) -> Result {
        let (size, limit) = (self.memo.borrow().len(), abi::MEMO_MAX);
        if size > limit {
            return Err(Error::new(format!("the memo has {size} bytes, but the limit is {limit}")));
        }
        Ok(())
    }
}

unsafe extern "C" fn remember(this: *mut c_void, memo: abi::Bytes) {
    // SAFETY: `this` is the host's output, and `memo` is valid during the call.
    let (output, memo) = unsafe { (&*this.cast::<FakeOutput>(), array(memo.data, memo.size)) };
    if output.is_running.get() {
        output.memo.replace(memo.into());
    }
}

unsafe extern "C" fn explain(this: *mut c_void, unit: u32, reason: Str) {
    // SAFETY: `this` is the host's output, and `reason` is valid during the call.
    let (output, reason) = unsafe { (&*this.cast::<FakeOutput>(), reason.text()) };
    let (units, mut reasons) = (output.units.borrow(), output.reasons.borrow_mut());
    let Some(item) = units.get(unit as usize) else { return };
    if output.is_running.get() && reasons.len() < abi::REASONS_MAX {
        let fits = |(at, letter): &(usize, char)| at + letter.len_utf8() <= abi::REASON_SIZE_MAX;
        let kept = reason.char_indices().take_while(fits).map(|(_, letter)| letter);
        reasons.entry(item.clone()).or_insert_with(|| kept.collect());
    }
}
