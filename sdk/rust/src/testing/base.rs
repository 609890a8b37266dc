//! The fake that a test host runs in place of any base assignor. `TestHost` states its rules.

use crate::abi::{self, Str};
use crate::arrays::{array, emit};
use crate::{GroupView, PartitionView, ShareView, TaskView};
use std::cell::RefCell;
use std::ffi::c_void;

/// Tells whether a member can have a partition or task.
type CanHave<'a> = &'a dyn Fn(usize, usize) -> bool;
type MembersByUnit = Vec<Vec<usize>>;

pub(super) enum Running<'a> {
    Consumer(&'a PartitionView<'a>),
    Share(&'a ShareView<'a>),
    Streams(&'a TaskView<'a>),
}

pub(super) struct FakeBase<'a> {
    pub running: Running<'a>,
    pub called: &'a RefCell<Vec<String>>,
    pub failure: Option<&'a str>,
}

impl FakeBase<'_> {
    /// The table is valid as long as `self` stays in place.
    pub fn table(&self) -> abi::BaseAssignor {
        abi::BaseAssignor {
            struct_size: size_of::<abi::BaseAssignor>() as u32,
            this: std::ptr::from_ref(self).cast_mut().cast(),
            assign_partitions: Some(assign_partitions),
            assign_tasks: Some(assign_tasks),
        }
    }

    /// Returns the members of each partition or active task, and of each standby.
    fn assign(&self, selected: CanHave) -> [MembersByUnit; 2] {
        let subscribes = |view: &GroupView, member, partition| {
            selected(member, partition) && view.subscribes(member, view.locate(partition).0)
        };
        match &self.running {
            Running::Consumer(view) => {
                let owners = (0..view.partition_count()).map(|it| view.current_owner(it));
                let current = owners.map(Vec::from_iter).collect();
                [place(current, view.members().len(), &|m, p| subscribes(view, m, p)), Vec::new()]
            }
            Running::Share(view) => {
                let mut current = vec![Vec::new(); view.partition_count()];
                for member in view.members() {
                    view.current_partitions(member).for_each(|it| current[it].push(member));
                }
                let can_have = |m, p| view.is_assignable(p) && subscribes(view, m, p);
                [place(current, view.members().len(), &can_have), Vec::new()]
            }
            Running::Streams(view) => {
                place_tasks(view, &|m, t| selected(m, t) && view.can_run(m, view.locate(t).0))
            }
        }
    }
}

fn place(mut current: MembersByUnit, members: usize, can_have: CanHave) -> MembersByUnit {
    let mut counts = vec![0; members];
    for (unit, holders) in current.iter_mut().enumerate() {
        holders.retain(|&member| can_have(member, unit));
        holders.iter().for_each(|&member| counts[member] += 1);
    }
    for (unit, holders) in current.iter_mut().enumerate().filter(|it| it.1.is_empty()) {
        let candidates = (0..members).filter(|&member| can_have(member, unit));
        if let Some(member) = candidates.min_by_key(|&member| counts[member]) {
            holders.push(member);
            counts[member] += 1;
        }
    }
    current
}

fn place_tasks(view: &TaskView, can_have: CanHave) -> [MembersByUnit; 2] {
    let mut current = vec![Vec::new(); view.task_count()];
    for member in view.members() {
        view.active_tasks(member).for_each(|task| current[task].push(member));
    }
    let mut active = place(current, view.members().len(), can_have);
    let mut standby = vec![Vec::new(); active.len()];
    for (task, owner) in active.iter_mut().enumerate() {
        owner.truncate(1);
        if !view.is_stateful(view.locate(task).0) {
            continue;
        }
        for member in view.members().filter(|&member| can_have(member, task)) {
            let mut holders = owner.iter().chain(&standby[task]);
            let is_free = holders.all(|&other| view.process(other) != view.process(member));
            if is_free && standby[task].len() < view.num_standby_replicas() {
                standby[task].push(member);
            }
        }
    }
    [active, standby]
}

/// # Safety
/// The arguments are those of a call of the table, and `roles` are functions of the sink `out`.
unsafe fn respond(
    this: *mut c_void,
    name: Str,
    selection: *const abi::Selection,
    (out, roles): (*mut c_void, &[abi::SinkFunction]),
    error: *const abi::ErrorSink,
) -> i32 {
    // SAFETY: `this` is the `FakeBase` of the table, and the rest is valid during the call.
    unsafe {
        let base = &*this.cast::<FakeBase>();
        base.called.borrow_mut().push(name.text().into());
        if let (Some(message), Some(write)) = (base.failure, (*error).error) {
            write((*error).this, Str::of(message));
            return abi::INTERNAL;
        }
        let has = |mask: &abi::Bytes, index| array(mask.data, mask.size).get(index) != Some(&0);
        let abi::Selection { members, units } = &*selection;
        let result = base.assign(&|member, unit| has(members, member) && has(units, unit));
        for (&role, by_unit) in roles.iter().zip(result) {
            for (unit, members) in by_unit.into_iter().enumerate() {
                members.into_iter().for_each(|member| emit(role, out, unit, member));
            }
        }
    }
    abi::OK
}

unsafe extern "C" fn assign_partitions(
    this: *mut c_void,
    name: Str,
    selection: *const abi::Selection,
    out: *const abi::PartitionSink,
    error: *const abi::ErrorSink,
) -> i32 {
    // SAFETY: The crate passes valid arguments.
    unsafe { respond(this, name, selection, ((*out).this, &[(*out).assign]), error) }
}

unsafe extern "C" fn assign_tasks(
    this: *mut c_void,
    name: Str,
    selection: *const abi::Selection,
    out: *const abi::TaskSink,
    error: *const abi::ErrorSink,
) -> i32 {
    // SAFETY: The crate passes valid arguments.
    unsafe {
        respond(this, name, selection, ((*out).this, &[(*out).active, (*out).standby]), error)
    }
}
