//! Turns the host's structs and arrays into values that safe code can read.
//!
//! The unsafe constructors here all require that the memory is as the C headers describe it and
//! stays unchanged for `'a`. Everything after construction is bounds-checked.

use crate::abi::{self, Str};
use std::borrow::Cow;
use std::ffi::c_void;
use std::mem::MaybeUninit;
use std::ops::Range;
use std::{ptr, slice};

/// Copies a struct that starts with `struct_size`. Members beyond that size, or all of them if
/// `from` is null, read as zero.
///
/// # Safety
/// `from` is null or has `struct_size` readable bytes, and all zeros are a valid `T`.
pub(crate) unsafe fn read_sized<T>(from: *const T) -> T {
    let mut copy = MaybeUninit::<T>::zeroed();
    // SAFETY: The copy is no longer than either struct.
    unsafe {
        if !from.is_null() {
            let size = size_of::<T>().min(from.cast::<u32>().read() as usize);
            ptr::copy_nonoverlapping(from.cast::<u8>(), copy.as_mut_ptr().cast(), size);
        }
        copy.assume_init()
    }
}

/// An array of the host, which is empty if `data` is null.
pub(crate) unsafe fn array<'a, T>(data: *const T, count: usize) -> &'a [T] {
    // SAFETY: The caller guarantees `count` elements.
    if data.is_null() { &[] } else { unsafe { slice::from_raw_parts(data, count) } }
}

impl Str {
    #[cfg(feature = "testing")]
    pub(crate) const NULL: Self = Self { data: ptr::null(), size: 0 };

    pub(crate) fn of(text: &(impl AsRef<[u8]> + ?Sized)) -> Self {
        Self { data: text.as_ref().as_ptr().cast(), size: text.as_ref().len() }
    }

    pub(crate) unsafe fn bytes<'a>(self) -> &'a [u8] {
        // SAFETY: The caller guarantees `size` bytes.
        unsafe { array(self.data.cast(), self.size) }
    }

    /// Clients choose most strings, so they are not trusted to be UTF-8.
    pub(crate) unsafe fn text<'a>(self) -> Cow<'a, str> {
        // SAFETY: As for `bytes`.
        String::from_utf8_lossy(unsafe { self.bytes() })
    }
}

impl abi::Bytes {
    pub(crate) fn of(bytes: &[u8]) -> Self {
        Self { data: bytes.as_ptr(), size: bytes.len() }
    }
}

#[derive(Clone, Copy)]
pub(crate) struct Texts<'a>(&'a [Str]);

impl<'a> Texts<'a> {
    pub unsafe fn new(data: *const Str, count: usize) -> Self {
        // SAFETY: The caller guarantees `count` strings.
        Self(unsafe { array(data, count) })
    }

    pub fn len(self) -> usize {
        self.0.len()
    }

    #[track_caller]
    pub fn at(self, index: usize) -> Cow<'a, str> {
        // SAFETY: The caller of `new` guaranteed each string for 'a.
        unsafe { self.0[index].text() }
    }

    /// Returns `None` for a null string, and if the host provides no array.
    pub fn get(self, index: usize) -> Option<Cow<'a, str>> {
        self.0.get(index).filter(|text| !text.data.is_null()).map(|_| self.at(index))
    }
}

/// Consecutive ranges, given by the `first` array of the C headers.
#[derive(Clone, Copy)]
pub(crate) struct Ranges<'a> {
    first: &'a [u32],
    count: usize,
}

impl Ranges<'_> {
    /// If `first` is null, each of the `count` ranges is empty.
    pub unsafe fn new(first: *const u32, count: usize) -> Self {
        // SAFETY: The array has one more element than there are ranges, unless there is none.
        Self { first: if count == 0 { &[] } else { unsafe { array(first, count + 1) } }, count }
    }

    pub fn total(self) -> usize {
        self.first.last().map_or(0, |&end| end as usize)
    }

    #[track_caller]
    pub fn at(self, index: usize) -> Range<usize> {
        check_index(index, self.count);
        match self.first {
            [] => 0..0,
            first => first[index] as usize..first[index + 1] as usize,
        }
    }

    /// Returns the range that contains `item`, and the item's position in it.
    #[track_caller]
    pub fn locate(self, item: usize) -> (usize, usize) {
        check_index(item, self.total());
        let index = self.first.partition_point(|&first| first as usize <= item) - 1;
        (index, item - self.first[index] as usize)
    }
}

/// One list for each index, stored end to end.
#[derive(Clone, Copy)]
pub(crate) struct Lists<'a, T = u32> {
    ranges: Ranges<'a>,
    items: &'a [T],
}

impl<'a, T: Copy> Lists<'a, T> {
    pub unsafe fn new(first: *const u32, count: usize, items: *const T) -> Self {
        // SAFETY: The last element of `first` is the number of items.
        unsafe {
            let ranges = Ranges::new(first, count);
            Self { ranges, items: array(items, ranges.total()) }
        }
    }

    #[track_caller]
    pub fn at(self, index: usize) -> &'a [T] {
        &self.items[self.ranges.at(index)]
    }
}

#[track_caller]
pub(crate) fn check_index(index: usize, count: usize) {
    assert!(index < count, "index out of bounds: the len is {count} but the index is {index}");
}

pub(crate) fn optional(index: u32) -> Option<usize> {
    (index != abi::NONE).then_some(index as usize)
}

/// Gives `item` to `member` through a function of a sink.
///
/// # Safety
/// `function` and `this` are from a sink of the running callback.
#[track_caller]
pub(crate) unsafe fn emit(
    function: abi::SinkFunction,
    this: *mut c_void,
    item: usize,
    member: usize,
) {
    // A plain cast could turn a wrong index into a valid one.
    check_index(item.max(member), abi::NONE as usize);
    let function = function.expect("the host's sink lacks a function");
    // SAFETY: The sink reads one member.
    unsafe { function(this, item as u32, 1, &(member as u32)) }
}

/// An iterator over indexes of a view.
#[derive(Clone, Debug)]
pub struct Indexes<'a>(slice::Iter<'a, u32>);

impl<'a> Indexes<'a> {
    pub(crate) fn new(indexes: &'a [u32]) -> Self {
        Self(indexes.iter())
    }
}

impl Iterator for Indexes<'_> {
    type Item = usize;

    fn next(&mut self) -> Option<usize> {
        self.0.next().map(|&index| index as usize)
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        self.0.size_hint()
    }
}

impl ExactSizeIterator for Indexes<'_> {}

/// What identifies a member in every type of group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member<'a> {
    /// The member id.
    pub id: Cow<'a, str>,
    /// The `group.instance.id` of a static member.
    pub instance_id: Option<Cow<'a, str>>,
    /// An index for the view's `rack_name`.
    pub rack: Option<usize>,
    /// The `client.id`, if the host provides it.
    pub client_id: Option<Cow<'a, str>>,
    /// The client's address as Kafka writes it, `/127.0.0.1`, if the host provides it.
    pub client_host: Option<Cow<'a, str>>,
    /// When the member joined, in milliseconds since 1970, or 0 if that is unknown. A static member
    /// keeps it when it restarts.
    pub joined_ms: i64,
    /// The user data in the subscription of a classic member of a consumer group. It is empty for
    /// other members.
    pub user_data: &'a [u8],
    pub(crate) tags: Vec<(Cow<'a, str>, Cow<'a, str>)>,
}

impl<'a> Member<'a> {
    /// Returns the value of a tag that the operator gave to the member, or of a streams member's
    /// client tag.
    pub fn tag(&self, key: &str) -> Option<Cow<'a, str>> {
        self.tags.iter().find(|(other, _)| other == key).map(|(_, value)| value.clone())
    }
}

pub(crate) struct Members<'a> {
    pub ids: Texts<'a>,
    pub instance_ids: Texts<'a>,
    pub racks: &'a [u32],
    pub client_ids: Texts<'a>,
    pub client_hosts: Texts<'a>,
    pub joined_ms: &'a [i64],
}

impl<'a> Members<'a> {
    /// The views add tags and user data, which each has in its own form.
    #[track_caller]
    pub fn at(&self, member: usize) -> Member<'a> {
        Member {
            id: self.ids.at(member),
            instance_id: self.instance_ids.get(member),
            rack: self.racks.get(member).copied().and_then(optional),
            client_id: self.client_ids.get(member),
            client_host: self.client_hosts.get(member),
            joined_ms: self.joined_ms.get(member).copied().unwrap_or(0),
            user_data: &[],
            tags: Vec::new(),
        }
    }
}

/// Reads the member arrays, which have the same names in both C views.
macro_rules! members_of {
    ($view:expr) => {{
        let count = $view.member_count as usize;
        Members {
            ids: Texts::new($view.member_ids, count),
            instance_ids: Texts::new($view.instance_ids, count),
            racks: array($view.member_racks, count),
            client_ids: Texts::new($view.client_ids, count),
            client_hosts: Texts::new($view.client_hosts, count),
            joined_ms: array($view.joined_ms, count),
        }
    }};
}
pub(crate) use members_of;

impl abi::Load {
    /// Returns the number of offsets that are yet to be consumed, if both offsets are known.
    pub fn lag(&self) -> Option<i64> {
        let known = self.committed_offset >= 0 && self.end_offset >= 0;
        known.then(|| (self.end_offset - self.committed_offset).max(0))
    }
}
