//! A streams group for tests: its description, its view and the rules for a result.

use super::member::Roster;
use super::view_arrays::{Arrays, Distinct, Numbering};
use super::{Assignment, GROUP_ID, Item, Member, TaskAssignment};
use crate::abi::{self, Str};
use crate::{Error, Load, Progress, Result};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug)]
struct Subtopology {
    tasks: usize,
    stateful: bool,
    sources: Vec<String>,
}

/// A streams group.
#[derive(Clone, Debug)]
#[must_use]
pub struct StreamsGroup {
    subtopologies: BTreeMap<String, Subtopology>,
    members: Roster,
    loads: BTreeMap<Item, Load>,
    progress: BTreeMap<Item, Progress>,
    memo: Vec<u8>,
    num_standby_replicas: u32,
    num_warmup_replicas: u32,
    acceptable_recovery_lag: i64,
    rack_aware_tags: Vec<String>,
    now_ms: i64,
}

impl Default for StreamsGroup {
    fn default() -> Self {
        Self {
            subtopologies: BTreeMap::new(),
            members: Roster::default(),
            loads: BTreeMap::new(),
            progress: BTreeMap::new(),
            memo: Vec::new(),
            num_standby_replicas: 0,
            num_warmup_replicas: 2,
            acceptable_recovery_lag: 10_000,
            rack_aware_tags: Vec::new(),
            now_ms: 0,
        }
    }
}

impl StreamsGroup {
    /// Describes an empty group with no standbys, two warm-ups and a recovery lag of 10,000.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds or replaces a subtopology without changelogs.
    pub fn stateless(self, id: &str, tasks: usize) -> Self {
        self.subtopology(id, tasks, false)
    }

    /// Adds or replaces a subtopology with changelogs.
    pub fn stateful(self, id: &str, tasks: usize) -> Self {
        self.subtopology(id, tasks, true)
    }

    fn subtopology(mut self, id: &str, tasks: usize, stateful: bool) -> Self {
        self.subtopologies.insert(id.into(), Subtopology { tasks, stateful, sources: Vec::new() });
        self
    }

    /// Sets a subtopology's source topics.
    #[track_caller]
    pub fn sources(mut self, id: &str, topics: impl IntoIterator<Item: Into<String>>) -> Self {
        let Some(subtopology) = self.subtopologies.get_mut(id) else {
            panic!("there is no subtopology '{id}'")
        };
        subtopology.sources = topics.into_iter().map(Into::into).collect();
        self
    }

    /// Sets a task's load, which is otherwise unknown.
    #[track_caller]
    pub fn load(mut self, subtopology: &str, partition: usize, load: Load) -> Self {
        self.loads.insert(self.existing(subtopology, partition), load);
        self
    }

    /// Sets a task's progress, which is otherwise unknown.
    #[track_caller]
    pub fn progress(mut self, subtopology: &str, partition: usize, progress: Progress) -> Self {
        self.progress.insert(self.existing(subtopology, partition), progress);
        self
    }

    /// Sets what the last run remembered, such as [`TestHost::memo`](super::TestHost::memo).
    pub fn memo(self, memo: impl Into<Vec<u8>>) -> Self {
        Self { memo: memo.into(), ..self }
    }

    #[track_caller]
    fn existing(&self, subtopology: &str, partition: usize) -> Item {
        let exists = self.subtopologies.get(subtopology).is_some_and(|it| partition < it.tasks);
        assert!(exists, "there is no task {subtopology}_{partition}; add its subtopology first");
        (subtopology.into(), partition)
    }

    /// Sets the time of the run, which is otherwise unknown.
    pub fn now_ms(self, now_ms: i64) -> Self {
        Self { now_ms, ..self }
    }

    /// Adds a member.
    #[track_caller]
    pub fn member(mut self, member: Member) -> Self {
        self.members.add(member);
        self
    }

    /// Removes a member.
    #[track_caller]
    pub fn without(mut self, member: &str) -> Self {
        self.members.remove(member);
        self
    }

    /// Makes a result the members' current tasks.
    pub fn after(mut self, assigned: &TaskAssignment) -> Self {
        for member in &mut self.members.0 {
            member.owned = assigned.active.items(&member.id);
            member.standby = assigned.standby.items(&member.id);
            member.warmup = assigned.warmup.items(&member.id);
        }
        self
    }

    /// Sets the number of standbys for each stateful task.
    pub fn num_standby_replicas(self, num_standby_replicas: u32) -> Self {
        Self { num_standby_replicas, ..self }
    }

    /// Sets the most warm-ups in the group.
    pub fn num_warmup_replicas(self, num_warmup_replicas: u32) -> Self {
        Self { num_warmup_replicas, ..self }
    }

    /// Sets the lag up to which state counts as caught up.
    pub fn acceptable_recovery_lag(self, acceptable_recovery_lag: i64) -> Self {
        Self { acceptable_recovery_lag, ..self }
    }

    /// Sets the tag keys to spread replicas over.
    pub fn rack_aware_tags(self, keys: impl IntoIterator<Item: Into<String>>) -> Self {
        Self { rack_aware_tags: keys.into_iter().map(Into::into).collect(), ..self }
    }

    pub(super) fn tasks(&self) -> Numbering {
        Numbering::new(self.subtopologies.iter().map(|(id, it)| (id, it.tasks)))
    }

    pub(super) fn view(&self, arrays: &Arrays, flags: u32) -> abi::TaskView {
        let (members, numbering) = (&self.members.0, self.tasks());
        let racks = Distinct::new(members.iter().flat_map(|it| &it.rack));
        let processes = Distinct::new(members.iter().map(|it| &it.process));
        let keys = Distinct::new(
            members.iter().flat_map(|it| it.tags.keys()).chain(&self.rack_aware_tags),
        );
        let values = Distinct::new(members.iter().flat_map(|it| it.tags.values()));
        let (member_tag_first, member_tag_keys) =
            arrays.lists(members.iter().map(|it| it.tags.keys().map(|key| keys.index(&key))));
        let topology = |member: &Member| -> Vec<u8> {
            self.subtopologies.keys().map(|id| u8::from(!member.cannot_run.contains(id))).collect()
        };
        let topologies = Distinct::new(members.iter().map(topology));
        let held = |role: fn(&Member) -> &BTreeSet<Item>| {
            let (first, tasks) = arrays.lists(members.iter().map(|it| numbering.indexes(role(it))));
            abi::MemberTasks { first, tasks }
        };
        let offsets = |pick: fn((i64, i64)) -> i64| {
            let reported = |member: &Member| numbering.indexes(member.offsets.keys());
            let (first, tasks) = arrays.lists(members.iter().map(reported));
            let pairs = members.iter().flat_map(|it| {
                reported(it).into_iter().map(|task| it.offsets[&numbering.items[task as usize]])
            });
            abi::MemberOffsets { first, tasks, offsets: arrays.of(pairs.map(pick)) }
        };
        let (source_first, source_topics) =
            arrays.lists(self.subtopologies.values().map(|it| it.sources.iter().map(Str::of)));
        abi::TaskView {
            struct_size: size_of::<abi::TaskView>() as u32,
            subtopology_count: self.subtopologies.len() as u32,
            subtopology_ids: arrays.texts(self.subtopologies.keys()),
            task_first: arrays.of(numbering.first.clone()),
            stateful: arrays.of(self.subtopologies.values().map(|it| u8::from(it.stateful))),
            member_count: members.len() as u32,
            member_ids: arrays.texts(self.members.ids()),
            instance_ids: arrays.instance_ids(members),
            member_racks: arrays.racks(members, &racks),
            member_processes: arrays.of(members.iter().map(|it| processes.index(&&it.process))),
            rack_count: racks.count(),
            racks: arrays.texts(racks.0.iter().copied()),
            process_count: processes.count(),
            process_ids: arrays.texts(processes.0.iter().copied()),
            tag_key_count: keys.count(),
            tag_keys: arrays.texts(keys.0.iter().copied()),
            tag_value_count: values.count(),
            tag_values: arrays.texts(values.0.iter().copied()),
            member_tag_first,
            member_tag_keys,
            member_tag_values: arrays
                .of(members.iter().flat_map(|it| it.tags.values()).map(|it| values.index(&it))),
            topology_count: topologies.count(),
            member_topology: arrays.of(members.iter().map(|it| topologies.index(&topology(it)))),
            topology_runs: arrays.of(topologies.0.concat()),
            active: held(|it| &it.owned),
            standby: held(|it| &it.standby),
            warmup: held(|it| &it.warmup),
            task_offsets: offsets(|pair| pair.0),
            task_end_offsets: offsets(|pair| pair.1),
            num_standby_replicas: self.num_standby_replicas,
            num_warmup_replicas: self.num_warmup_replicas,
            acceptable_recovery_lag: self.acceptable_recovery_lag,
            rack_aware_tag_count: self.rack_aware_tags.len() as u32,
            rack_aware_tags: arrays.of(self.rack_aware_tags.iter().map(|key| keys.index(&key))),
            group_id: Str::of(GROUP_ID),
            client_ids: arrays.texts(members.iter().map(|it| &it.client_id)),
            client_hosts: arrays.texts(members.iter().map(|it| &it.client_host)),
            loads: arrays.loads(flags, &numbering, &self.loads),
            source_first,
            source_topics,
            progress: arrays.progress(flags, &numbering, &self.progress),
            memo: abi::Bytes::of(&self.memo),
            now_ms: self.now_ms,
            joined_ms: arrays.of(members.iter().map(|it| it.joined_ms)),
        }
    }

    /// Applies the host's rules to the active, standby and warm-up (task, member) pairs.
    pub(super) fn validate(&self, roles: [&[(u32, u32)]; 3]) -> Result<TaskAssignment> {
        let invalid =
            |(id, number): &Item, why: &str| Err(Error::new(format!("task {id}_{number} {why}")));
        let (members, tasks) = (&self.members.0, self.tasks());
        let mut assigned = roles.map(|_| Assignment::empty(self.members.ids()));
        let (mut running, mut on_process) = (BTreeSet::new(), BTreeSet::new());
        for (role, pairs) in roles.into_iter().enumerate() {
            for &pair in pairs {
                let (task, member) = tasks.resolve("task", pair, members)?;
                if member.cannot_run.contains(&task.0) {
                    return invalid(
                        task,
                        &format!("is assigned to '{}', which cannot run it", member.id),
                    );
                }
                if role == 0 && !running.insert(task) {
                    return invalid(task, "has two active members");
                }
                if role != 0 && !self.subtopologies[&task.0].stateful {
                    return invalid(task, "is stateless and has a replica");
                }
                if !on_process.insert((task, &member.process)) {
                    return invalid(task, &format!("is on process '{}' twice", member.process));
                }
                assigned[role].add(&member.id, task);
            }
        }
        let runnable = |task: &Item| members.iter().any(|it| !it.cannot_run.contains(&task.0));
        if let Some(task) =
            tasks.items.iter().find(|task| !running.contains(task) && runnable(task))
        {
            return invalid(task, "has no active member");
        }
        let (warmups, most) = (roles[2].len(), self.num_warmup_replicas);
        if warmups > most as usize {
            return Err(Error::new(format!(
                "there are {warmups} warm-ups, but the group allows {most}"
            )));
        }
        let [active, standby, warmup] = assigned;
        Ok(TaskAssignment { active, standby, warmup })
    }
}
