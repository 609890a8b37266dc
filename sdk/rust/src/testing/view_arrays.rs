//! Builds the C arrays of a view from names.

use super::{Item, Member};
use crate::abi::{self, Str};
use crate::{Load, Progress};
use std::any::Any;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

/// Owns a view's arrays. Strings point into the group's description.
#[derive(Default)]
pub(super) struct Arrays(RefCell<Vec<Box<dyn Any>>>);

impl Arrays {
    /// An empty array is null, which the ABI allows.
    pub fn of<T: 'static>(&self, items: impl IntoIterator<Item = T>) -> *const T {
        let items: Vec<T> = items.into_iter().collect();
        let data = if items.is_empty() { std::ptr::null() } else { items.as_ptr() };
        self.0.borrow_mut().push(Box::new(items));
        data
    }

    pub fn texts<'a>(&self, texts: impl IntoIterator<Item = &'a String>) -> *const Str {
        self.of(texts.into_iter().map(Str::of))
    }

    /// Returns the `first` array and the items of lists that are stored end to end.
    pub fn lists<T: 'static>(
        &self,
        lists: impl IntoIterator<Item: IntoIterator<Item = T>>,
    ) -> (*const u32, *const T) {
        let (mut first, mut items) = (vec![0], Vec::new());
        for list in lists {
            items.extend(list);
            first.push(items.len() as u32);
        }
        (self.of(first), self.of(items))
    }

    pub fn instance_ids(&self, members: &[Member]) -> *const Str {
        self.of(members.iter().map(|it| it.instance_id.as_ref().map_or(Str::NULL, Str::of)))
    }

    pub fn racks(&self, members: &[Member], racks: &Distinct<&String>) -> *const u32 {
        self.of(members.iter().map(|it| it.rack.as_ref().map_or(abi::NONE, |it| racks.index(&it))))
    }

    /// As in the host, the result is null unless the table's `flags` ask for loads.
    pub fn loads(
        &self,
        flags: u32,
        items: &Numbering,
        loads: &BTreeMap<Item, Load>,
    ) -> *const Load {
        let unknown = Load { committed_offset: -1, end_offset: -1, produce_rate: -1.0 };
        let wanted = items.items.iter().filter(|_| flags & abi::ASSIGNOR_WANTS_LOADS != 0);
        self.of(wanted.map(|item| loads.get(item).copied().unwrap_or(unknown)))
    }

    /// As in the host, the result is null unless the table's `flags` ask for progress.
    pub fn progress(
        &self,
        flags: u32,
        items: &Numbering,
        progress: &BTreeMap<Item, Progress>,
    ) -> *const abi::RawProgress {
        let is_wanted = flags & abi::ASSIGNOR_WANTS_PROGRESS == abi::ASSIGNOR_WANTS_PROGRESS;
        let wanted = items.items.iter().filter(|_| is_wanted);
        self.of(wanted.map(|item| progress.get(item).copied().unwrap_or_default().to_raw()))
    }
}

/// Distinct values in ascending order.
pub(super) struct Distinct<T>(pub Vec<T>);

impl<T: Ord> Distinct<T> {
    pub fn new(values: impl IntoIterator<Item = T>) -> Self {
        Self(BTreeSet::from_iter(values).into_iter().collect())
    }

    pub fn count(&self) -> u32 {
        self.0.len() as u32
    }

    pub fn index(&self, value: &T) -> u32 {
        self.0.binary_search(value).expect("every value was collected") as u32
    }
}

/// Numbers partitions through all topics, or tasks through all subtopologies.
pub(super) struct Numbering {
    pub first: Vec<u32>,
    pub items: Vec<Item>,
    indexes: BTreeMap<Item, u32>,
}

impl Numbering {
    pub fn new<'a>(sizes: impl Iterator<Item = (&'a String, usize)>) -> Self {
        let (mut first, mut items) = (vec![0], Vec::new());
        for (name, size) in sizes {
            items.extend((0..size).map(|number| (name.clone(), number)));
            first.push(items.len() as u32);
        }
        Self { first, indexes: items.iter().cloned().zip(0..).collect(), items }
    }

    /// Returns ascending indexes. As in the host, items that are not in the view are left out.
    pub fn indexes<'a>(&self, items: impl IntoIterator<Item = &'a Item>) -> BTreeSet<u32> {
        items.into_iter().filter_map(|item| self.indexes.get(item).copied()).collect()
    }

    /// Looks up one entry of a result. `what` is "partition" or "task".
    pub fn resolve<'a>(
        &'a self,
        what: &str,
        (item, member): (u32, u32),
        members: &'a [Member],
    ) -> crate::Result<(&'a Item, &'a Member)> {
        let missing =
            |what: &str, index| crate::Error::new(format!("{what} {index} does not exist"));
        Ok((
            self.items.get(item as usize).ok_or_else(|| missing(what, item))?,
            members.get(member as usize).ok_or_else(|| missing("member", member))?,
        ))
    }
}
