//! The view and the sink of streams assignors.

use crate::abi::{self, Str};
use crate::arrays::{
    Lists, Members, Ranges, Texts, array, check_index, emit, members_of, read_sized,
};
use crate::{Indexes, Load, Member, Progress};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::Range;

/// A streams group.
///
/// Subtopologies, members, processes, racks, tag keys and tag values are indexes from 0, in the
/// order of their strings. Tasks are numbered through all subtopologies. An index that is out of
/// range causes a panic.
pub struct TaskView<'a> {
    pub(crate) group_id: &'a [u8],
    subtopology_ids: Texts<'a>,
    tasks: Ranges<'a>,
    stateful: &'a [u8],
    sources: Lists<'a, Str>,
    members: Members<'a>,
    member_processes: &'a [u32],
    process_ids: Texts<'a>,
    racks: Texts<'a>,
    tag_keys: Texts<'a>,
    tag_values: Texts<'a>,
    member_tags: Pairs<'a, u32>,
    member_topology: &'a [u32],
    topology_runs: &'a [u8],
    active: Lists<'a>,
    standby: Lists<'a>,
    warmup: Lists<'a>,
    offsets: Pairs<'a, i64>,
    end_offsets: Pairs<'a, i64>,
    num_standby_replicas: u32,
    num_warmup_replicas: u32,
    acceptable_recovery_lag: i64,
    rack_aware_tags: &'a [u32],
    loads: &'a [Load],
    progress: &'a [abi::RawProgress],
    memo: &'a [u8],
    now_ms: i64,
}

/// For each member, ascending keys with a value each.
#[derive(Clone, Copy)]
struct Pairs<'a, T>(Lists<'a>, Lists<'a, T>);

impl<'a, T: Copy> Pairs<'a, T> {
    unsafe fn new(first: *const u32, members: usize, keys: *const u32, values: *const T) -> Self {
        // SAFETY: The caller guarantees that `first` describes both arrays.
        unsafe { Self(Lists::new(first, members, keys), Lists::new(first, members, values)) }
    }

    #[track_caller]
    fn at(self, member: usize) -> impl Iterator<Item = (usize, T)> {
        Indexes::new(self.0.at(member)).zip(self.1.at(member).iter().copied())
    }

    #[track_caller]
    fn get(self, member: usize, key: usize) -> Option<T> {
        let at = self.0.at(member).binary_search_by_key(&key, |&key| key as usize).ok()?;
        Some(self.1.at(member)[at])
    }
}

impl<'a> TaskView<'a> {
    /// # Safety
    /// `view` is the host's view, and the result does not outlive the callback.
    pub(crate) unsafe fn new(view: *const abi::TaskView) -> Self {
        // SAFETY: Each length is the one that task_assignor.h states.
        unsafe {
            let view = read_sized(view);
            let subtopologies = view.subtopology_count as usize;
            let members = view.member_count as usize;
            let tasks = Ranges::new(view.task_first, subtopologies);
            let held = |of: &abi::MemberTasks| Lists::new(of.first, members, of.tasks);
            let offsets =
                |of: &abi::MemberOffsets| Pairs::new(of.first, members, of.tasks, of.offsets);
            Self {
                group_id: view.group_id.bytes(),
                subtopology_ids: Texts::new(view.subtopology_ids, subtopologies),
                tasks,
                stateful: array(view.stateful, subtopologies),
                sources: Lists::new(view.source_first, subtopologies, view.source_topics),
                members: members_of!(view),
                member_processes: array(view.member_processes, members),
                process_ids: Texts::new(view.process_ids, view.process_count as usize),
                racks: Texts::new(view.racks, view.rack_count as usize),
                tag_keys: Texts::new(view.tag_keys, view.tag_key_count as usize),
                tag_values: Texts::new(view.tag_values, view.tag_value_count as usize),
                member_tags: Pairs::new(
                    view.member_tag_first,
                    members,
                    view.member_tag_keys,
                    view.member_tag_values,
                ),
                member_topology: array(view.member_topology, members),
                topology_runs: array(
                    view.topology_runs,
                    view.topology_count as usize * subtopologies,
                ),
                active: held(&view.active),
                standby: held(&view.standby),
                warmup: held(&view.warmup),
                offsets: offsets(&view.task_offsets),
                end_offsets: offsets(&view.task_end_offsets),
                num_standby_replicas: view.num_standby_replicas,
                num_warmup_replicas: view.num_warmup_replicas,
                acceptable_recovery_lag: view.acceptable_recovery_lag,
                rack_aware_tags: array(view.rack_aware_tags, view.rack_aware_tag_count as usize),
                loads: array(view.loads, tasks.total()),
                progress: array(view.progress, tasks.total()),
                memo: array(view.memo.data, view.memo.size),
                now_ms: view.now_ms,
            }
        }
    }

    /// Returns the time of the run in milliseconds since 1970, or 0 if the host does not provide it.
    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Returns the subtopologies.
    pub fn subtopologies(&self) -> Range<usize> {
        0..self.subtopology_ids.len()
    }

    /// Returns a subtopology's id.
    #[track_caller]
    pub fn subtopology_id(&self, subtopology: usize) -> Cow<'a, str> {
        self.subtopology_ids.at(subtopology)
    }

    /// Tells whether a subtopology has changelogs. Only then may its tasks have replicas.
    #[track_caller]
    pub fn is_stateful(&self, subtopology: usize) -> bool {
        self.stateful[subtopology] != 0
    }

    /// Returns a subtopology's source and repartition source topics, if the host provides them.
    #[track_caller]
    pub fn source_topics(&self, subtopology: usize) -> impl Iterator<Item = Cow<'a, str>> {
        // SAFETY: The caller of `new` guaranteed each string for 'a.
        self.sources.at(subtopology).iter().map(|topic| unsafe { topic.text() })
    }

    /// Returns the number of tasks of all subtopologies.
    pub fn task_count(&self) -> usize {
        self.tasks.total()
    }

    /// Returns a subtopology's tasks. The first is that of partition 0.
    #[track_caller]
    pub fn tasks(&self, subtopology: usize) -> Range<usize> {
        self.tasks.at(subtopology)
    }

    /// Returns a task's subtopology and partition number.
    #[track_caller]
    pub fn locate(&self, task: usize) -> (usize, usize) {
        self.tasks.locate(task)
    }

    /// Returns a task's load if the assignor sets [`WANTS_LOADS`](crate::Assignor::WANTS_LOADS).
    #[track_caller]
    pub fn load(&self, task: usize) -> Option<Load> {
        check_index(task, self.task_count());
        self.loads.get(task).copied()
    }

    /// Returns a task's progress if the assignor sets
    /// [`WANTS_PROGRESS`](crate::Assignor::WANTS_PROGRESS).
    #[track_caller]
    pub fn progress(&self, task: usize) -> Option<Progress> {
        check_index(task, self.task_count());
        self.progress.get(task).map(Progress::from_raw)
    }

    /// Returns what the group's last accepted run gave to [`remember`](crate::Host::remember). It
    /// may be empty at any time.
    pub fn memo(&self) -> &'a [u8] {
        self.memo
    }

    /// Returns the members.
    pub fn members(&self) -> Range<usize> {
        0..self.members.ids.len()
    }

    /// Returns a member's ids, rack, join time and tags.
    #[track_caller]
    pub fn member(&self, member: usize) -> Member<'a> {
        let tags = self.tags(member).map(|(key, value)| (self.tag_key(key), self.tag_value(value)));
        Member { tags: tags.collect(), ..self.members.at(member) }
    }

    /// Tells whether a member can run a subtopology. Some cannot during a topology update.
    #[track_caller]
    pub fn can_run(&self, member: usize, subtopology: usize) -> bool {
        let count = self.subtopology_ids.len();
        check_index(subtopology, count);
        self.topology_runs[self.member_topology[member] as usize * count + subtopology] != 0
    }

    /// Collects the members that can run a subtopology, in ascending order.
    #[track_caller]
    pub fn runners(&self, subtopology: usize) -> Vec<usize> {
        check_index(subtopology, self.subtopology_ids.len());
        self.members().filter(|&member| self.can_run(member, subtopology)).collect()
    }

    /// Returns the processes. Each has at least one member.
    pub fn processes(&self) -> Range<usize> {
        0..self.process_ids.len()
    }

    /// Returns a member's process.
    #[track_caller]
    pub fn process(&self, member: usize) -> usize {
        self.member_processes[member] as usize
    }

    /// Returns a process's id.
    #[track_caller]
    pub fn process_id(&self, process: usize) -> Cow<'a, str> {
        self.process_ids.at(process)
    }

    /// Returns the members' racks.
    pub fn racks(&self) -> Range<usize> {
        0..self.racks.len()
    }

    /// Returns a rack's name.
    #[track_caller]
    pub fn rack_name(&self, rack: usize) -> Cow<'a, str> {
        self.racks.at(rack)
    }

    /// Returns the keys of all client tags and of [`rack_aware_tags`](Self::rack_aware_tags).
    pub fn tag_keys(&self) -> Range<usize> {
        0..self.tag_keys.len()
    }

    /// Returns the text of a tag key.
    #[track_caller]
    pub fn tag_key(&self, key: usize) -> Cow<'a, str> {
        self.tag_keys.at(key)
    }

    /// Returns the values of all client tags.
    pub fn tag_values(&self) -> Range<usize> {
        0..self.tag_values.len()
    }

    /// Returns the text of a tag value.
    #[track_caller]
    pub fn tag_value(&self, value: usize) -> Cow<'a, str> {
        self.tag_values.at(value)
    }

    /// Returns a member's client tags as (key, value), by ascending key.
    #[track_caller]
    pub fn tags(&self, member: usize) -> impl Iterator<Item = (usize, usize)> {
        self.member_tags.at(member).map(|(key, value)| (key, value as usize))
    }

    /// Returns the tag keys to spread replicas over, in their configured order.
    pub fn rack_aware_tags(&self) -> Indexes<'a> {
        Indexes::new(self.rack_aware_tags)
    }

    /// Returns the active tasks that a member has now, in ascending order. While a task moves, two
    /// members may have it.
    #[track_caller]
    pub fn active_tasks(&self, member: usize) -> Indexes<'a> {
        Indexes::new(self.active.at(member))
    }

    /// Returns the standby tasks that a member has now, in ascending order.
    #[track_caller]
    pub fn standby_tasks(&self, member: usize) -> Indexes<'a> {
        Indexes::new(self.standby.at(member))
    }

    /// Returns the warm-up tasks that a member has now, in ascending order.
    #[track_caller]
    pub fn warmup_tasks(&self, member: usize) -> Indexes<'a> {
        Indexes::new(self.warmup.at(member))
    }

    /// Returns (task, offset) as a member last reported it for each task whose state it holds. The
    /// offset is the sum over the task's changelogs.
    #[track_caller]
    pub fn task_offsets(&self, member: usize) -> impl Iterator<Item = (usize, i64)> {
        self.offsets.at(member)
    }

    /// Returns (task, end offset) as a member last reported it.
    #[track_caller]
    pub fn task_end_offsets(&self, member: usize) -> impl Iterator<Item = (usize, i64)> {
        self.end_offsets.at(member)
    }

    /// Returns how far a member's state of a task is behind, if it reported both offsets and
    /// neither is negative.
    #[track_caller]
    pub fn state_lag(&self, member: usize, task: usize) -> Option<i64> {
        check_index(task, self.task_count());
        let (offset, end) = (self.offsets.get(member, task)?, self.end_offsets.get(member, task)?);
        (offset >= 0 && end >= 0).then(|| (end - offset).max(0))
    }

    /// Returns the number of standbys that the group wants for each stateful task.
    pub fn num_standby_replicas(&self) -> usize {
        self.num_standby_replicas as usize
    }

    /// Returns the most warm-ups that the whole group may have.
    pub fn num_warmup_replicas(&self) -> usize {
        self.num_warmup_replicas as usize
    }

    /// Returns the lag up to which a member's state counts as caught up.
    pub fn acceptable_recovery_lag(&self) -> i64 {
        self.acceptable_recovery_lag
    }
}

/// Takes the result of a streams assignor. The host validates it after the run.
// The lifetime keeps safe code from swapping the sinks of two nested runs.
pub struct TaskSink<'a>(abi::TaskSink, PhantomData<&'a ()>);

impl TaskSink<'_> {
    /// # Safety
    /// `sink` is the host's sink, and the result does not outlive the callback.
    pub(crate) unsafe fn new(sink: *const abi::TaskSink) -> Self {
        // SAFETY: The sink is valid.
        Self(unsafe { read_sized(sink) }, PhantomData)
    }

    /// Names the member that finally runs a task. The group warms that member up first if needed.
    #[track_caller]
    pub fn active(&mut self, task: usize, member: usize) {
        // SAFETY: The callback is still running, on this thread.
        unsafe { emit(self.0.active, self.0.this, task, member) }
    }

    /// Adds a standby of a stateful task.
    #[track_caller]
    pub fn standby(&mut self, task: usize, member: usize) {
        // SAFETY: As in `active`.
        unsafe { emit(self.0.standby, self.0.this, task, member) }
    }

    /// Adds a warm-up of a stateful task, which takes priority over those that the group makes.
    #[track_caller]
    pub fn warmup(&mut self, task: usize, member: usize) {
        // SAFETY: As in `active`.
        unsafe { emit(self.0.warmup, self.0.this, task, member) }
    }
}
