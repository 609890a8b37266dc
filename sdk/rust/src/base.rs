//! Runs another assignor from within `assign`. base_assignor.h has the contract.

use crate::abi::{self, Str};
use crate::arrays::{array, optional};
use crate::{Error, Host, PartitionView, Result, ShareView, TaskSink, TaskView};
use std::ffi::c_void;
use std::ptr;

/// The part of a group that a base assignor gets. It sees a smaller group, but its result has the
/// indexes of the caller's view.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Selection {
    members: Option<Vec<usize>>,
    units: Option<Vec<usize>>,
}

impl Selection {
    /// Selects the whole group.
    pub fn all() -> Self {
        Self::default()
    }

    /// Selects only these members.
    pub fn members(self, members: impl IntoIterator<Item = usize>) -> Self {
        Self { members: Some(members.into_iter().collect()), ..self }
    }

    /// Selects only these partitions or tasks.
    pub fn units(self, units: impl IntoIterator<Item = usize>) -> Self {
        Self { units: Some(units.into_iter().collect()), ..self }
    }
}

/// A placement of tasks that can be changed, and then written as the result. Each field has one
/// entry for each task.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskPlan {
    /// The member that runs the task.
    pub active: Vec<Option<usize>>,
    /// The members with a standby of it.
    pub standby: Vec<Vec<usize>>,
    /// The members that warm it up.
    pub warmup: Vec<Vec<usize>>,
}

impl TaskPlan {
    /// Writes all three roles.
    #[track_caller]
    pub fn write(&self, out: &mut TaskSink) {
        for (task, active) in self.active.iter().enumerate() {
            active.iter().for_each(|&member| out.active(task, member));
            self.standby[task].iter().for_each(|&member| out.standby(task, member));
            self.warmup[task].iter().for_each(|&member| out.warmup(task, member));
        }
    }
}

impl PartitionView<'_> {
    /// Runs the consumer assignor `name`, and returns each partition's member. What is not selected,
    /// or has no selected subscriber, has none.
    ///
    /// It fails if that assignor is not loaded, fails, is already part of this run, or wants loads
    /// while the caller does not.
    pub fn assign_with(
        &self,
        host: &Host,
        name: &str,
        selection: &Selection,
    ) -> Result<Vec<Option<usize>>> {
        let call = Call::new(host, name, selection, self.members().len(), self.partition_count())?;
        Ok(call.partitions()?.owners)
    }
}

impl ShareView<'_> {
    /// Runs the share assignor `name`, and returns each partition's members. It fails as
    /// [`PartitionView::assign_with`] does.
    pub fn assign_with(
        &self,
        host: &Host,
        name: &str,
        selection: &Selection,
    ) -> Result<Vec<Vec<usize>>> {
        let call = Call::new(host, name, selection, self.members().len(), self.partition_count())?;
        let [members, _] = call.shares()?.lists;
        Ok(members)
    }
}

impl TaskView<'_> {
    /// Runs the streams assignor `name`. It fails as [`PartitionView::assign_with`] does.
    pub fn assign_with(&self, host: &Host, name: &str, selection: &Selection) -> Result<TaskPlan> {
        let call = Call::new(host, name, selection, self.members().len(), self.task_count())?;
        let Taken { owners: active, lists: [standby, warmup] } = call.tasks()?;
        Ok(TaskPlan { active, standby, warmup })
    }
}

/// What the sinks have received, by partition or task.
struct Taken {
    owners: Vec<Option<usize>>,
    lists: [Vec<Vec<usize>>; 2],
}

struct Call<'a> {
    service: &'a abi::BaseAssignor,
    name: &'a str,
    masks: [Option<Vec<u8>>; 2],
    units: usize,
}

impl<'a> Call<'a> {
    fn new(
        host: &'a Host,
        name: &'a str,
        selection: &Selection,
        members: usize,
        units: usize,
    ) -> Result<Self> {
        let masks = [mask(&selection.members, members)?, mask(&selection.units, units)?];
        Ok(Self { service: host.base_assignor(), name, masks, units })
    }

    fn partitions(&self) -> Result<Taken> {
        self.run(self.service.assign_partitions, [self.units, 0, 0], |this| abi::PartitionSink {
            struct_size: PARTITION_SINK,
            this,
            assign: Some(take_owners),
        })
    }

    fn shares(&self) -> Result<Taken> {
        self.run(self.service.assign_partitions, [0, self.units, 0], |this| abi::PartitionSink {
            struct_size: PARTITION_SINK,
            this,
            assign: Some(take_members::<0>),
        })
    }

    fn tasks(&self) -> Result<Taken> {
        self.run(self.service.assign_tasks, [self.units; 3], |this| abi::TaskSink {
            struct_size: size_of::<abi::TaskSink>() as u32,
            this,
            active: Some(take_owners),
            standby: Some(take_members::<0>),
            warmup: Some(take_members::<1>),
        })
    }

    /// `lengths` are those of the owners and of both lists.
    fn run<Sink>(
        &self,
        function: Option<abi::AssignPart<Sink>>,
        lengths: [usize; 3],
        sink: fn(*mut c_void) -> Sink,
    ) -> Result<Taken> {
        let function = function.ok_or_else(|| Error::new("the host has no base assignors"))?;
        let [members, units] = self.masks.each_ref().map(|mask| abi::Bytes {
            data: mask.as_ref().map_or(ptr::null(), Vec::as_ptr),
            size: mask.as_ref().map_or(0, Vec::len),
        });
        let mut taken = Taken {
            owners: vec![None; lengths[0]],
            lists: [lengths[1], lengths[2]].map(|length| vec![Vec::new(); length]),
        };
        let mut message = String::new();
        let error = abi::ErrorSink {
            struct_size: size_of::<abi::ErrorSink>() as u32,
            this: ptr::from_mut(&mut message).cast(),
            error: Some(take_message),
        };
        let (selection, out) =
            (abi::Selection { members, units }, sink(ptr::from_mut(&mut taken).cast()));
        // SAFETY: A view exists only during `assign`, and the host keeps none of the arguments.
        let code =
            unsafe { function(self.service.this, Str::of(self.name), &selection, &out, &error) };
        if code == abi::OK { Ok(taken) } else { Err(Error::new(message)) }
    }
}

const PARTITION_SINK: u32 = size_of::<abi::PartitionSink>() as u32;

fn mask(indexes: &Option<Vec<usize>>, count: usize) -> Result<Option<Vec<u8>>> {
    let Some(indexes) = indexes else { return Ok(None) };
    let mut mask = vec![0; count];
    for &index in indexes {
        let outside = || Error::new(format!("the selection contains index {index} of {count}"));
        *mask.get_mut(index).ok_or_else(outside)? = 1;
    }
    Ok(Some(mask))
}

/// Pairs the entries of `into` from `first` on with the members that a sink has received.
fn entries<'a, T>(
    into: &'a mut [T],
    first: u32,
    members: &'a [u32],
) -> impl Iterator<Item = (&'a mut T, usize)> {
    let pairs = into.iter_mut().skip(first as usize).zip(members);
    pairs.filter_map(|(entry, &member)| Some((entry, optional(member)?)))
}

unsafe extern "C" fn take_owners(this: *mut c_void, first: u32, count: u32, members: *const u32) {
    // SAFETY: `this` is the call's `Taken`, and `members` has `count` elements.
    let (taken, members) = unsafe { (&mut *this.cast::<Taken>(), array(members, count as usize)) };
    entries(&mut taken.owners, first, members).for_each(|(owner, member)| *owner = Some(member));
}

unsafe extern "C" fn take_members<const LIST: usize>(
    this: *mut c_void,
    first: u32,
    count: u32,
    members: *const u32,
) {
    // SAFETY: As in `take_owners`.
    let (taken, members) = unsafe { (&mut *this.cast::<Taken>(), array(members, count as usize)) };
    entries(&mut taken.lists[LIST], first, members).for_each(|(list, member)| list.push(member));
}

unsafe extern "C" fn take_message(this: *mut c_void, message: Str) {
    // SAFETY: `this` is the call's message, and `message` is valid during the call.
    unsafe { *this.cast::<String>() = message.text().into() }
}
