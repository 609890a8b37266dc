//! A consumer or share group for tests: its description, its views and the rules for a result.

use super::member::Roster;
use super::view_arrays::{Arrays, Distinct, Numbering};
use super::{Assignment, GROUP_ID, Item, Member};
use crate::abi::{self, Str};
use crate::{Error, Load, Progress, Result, Uuid};
use std::collections::{BTreeMap, BTreeSet};

/// A consumer or share group.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Group {
    topics: Vec<(String, usize)>,
    members: Roster,
    racks: BTreeMap<Item, BTreeSet<String>>,
    leader_racks: BTreeMap<Item, String>,
    loads: BTreeMap<Item, Load>,
    progress: BTreeMap<Item, Progress>,
    memo: Vec<u8>,
    unassignable: BTreeSet<Item>,
    now_ms: i64,
}

impl Group {
    /// Describes a group without topics or members.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds a topic, or changes its partition count. The view has subscribed topics in the order
    /// in which they were added.
    pub fn topic(mut self, name: &str, partitions: usize) -> Self {
        match self.topics.iter_mut().find(|(other, _)| other == name) {
            Some(topic) => topic.1 = partitions,
            None => self.topics.push((name.into(), partitions)),
        }
        self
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

    /// Makes a result the members' current assignment.
    pub fn after(mut self, assigned: &Assignment) -> Self {
        for member in &mut self.members.0 {
            member.owned = assigned.items(&member.id);
        }
        self
    }

    /// Sets the racks of a partition's replicas.
    #[track_caller]
    pub fn racks(
        mut self,
        topic: &str,
        partition: usize,
        racks: impl IntoIterator<Item: Into<String>>,
    ) -> Self {
        self.racks
            .insert(self.existing(topic, partition), racks.into_iter().map(Into::into).collect());
        self
    }

    /// Sets the rack of a partition's leader, which is otherwise unknown.
    #[track_caller]
    pub fn leader_rack(mut self, topic: &str, partition: usize, rack: &str) -> Self {
        self.leader_racks.insert(self.existing(topic, partition), rack.into());
        self
    }

    /// Sets a partition's load, which is otherwise unknown.
    #[track_caller]
    pub fn load(mut self, topic: &str, partition: usize, load: Load) -> Self {
        self.loads.insert(self.existing(topic, partition), load);
        self
    }

    /// Sets a partition's progress, which is otherwise unknown.
    #[track_caller]
    pub fn progress(mut self, topic: &str, partition: usize, progress: Progress) -> Self {
        self.progress.insert(self.existing(topic, partition), progress);
        self
    }

    /// Sets what the last run remembered, such as [`TestHost::memo`](super::TestHost::memo).
    pub fn memo(self, memo: impl Into<Vec<u8>>) -> Self {
        Self { memo: memo.into(), ..self }
    }

    /// Marks a partition whose state in a share group is not initialized yet.
    #[track_caller]
    pub fn unassignable(mut self, topic: &str, partition: usize) -> Self {
        self.unassignable.insert(self.existing(topic, partition));
        self
    }

    #[track_caller]
    fn existing(&self, topic: &str, partition: usize) -> Item {
        let exists = self.topics.iter().any(|(name, count)| name == topic && partition < *count);
        assert!(exists, "there is no partition {topic}-{partition}; add its topic first");
        (topic.into(), partition)
    }

    /// Returns the subscribed topics, each with a number for its id.
    fn subscribed(&self) -> impl Iterator<Item = (&(String, usize), u128)> {
        let members = &self.members.0;
        self.topics
            .iter()
            .zip(1..)
            .filter(|((name, _), _)| members.iter().any(|it| it.topics.contains(name)))
    }

    pub(super) fn partitions(&self) -> Numbering {
        Numbering::new(self.subscribed().map(|((name, count), _)| (name, *count)))
    }

    pub(super) fn consumer_view(&self, arrays: &Arrays, flags: u32) -> abi::PartitionView {
        let (members, partitions) = (&self.members.0, self.partitions());
        let topics: Vec<_> = self.subscribed().map(|((name, _), _)| name).collect();
        let subscription = |member: &Member| -> Vec<u32> {
            (0..)
                .zip(&topics)
                .filter(|(_, name)| member.topics.contains(**name))
                .map(|it| it.0)
                .collect()
        };
        let subscriptions = Distinct::new(members.iter().map(subscription));
        let (subscription_first, subscription_topics) = arrays.lists(subscriptions.0.clone());
        let rank = |it: &Member| (it.instance_id.is_none(), it.instance_id.clone(), it.id.clone());
        let ranks = Distinct::new(members.iter().map(rank));
        let replicas = |item| self.racks.get::<Item>(item).into_iter().flatten();
        let leaders = partitions.items.iter().map(|item| self.leader_racks.get(item));
        let racks = partitions.items.iter().flat_map(replicas).chain(leaders.clone().flatten());
        let racks = Distinct::new(racks.chain(members.iter().flat_map(|it| &it.rack)));
        let (partition_rack_first, partition_racks) = arrays.lists(
            partitions.items.iter().map(|item| replicas(item).map(|rack| racks.index(&rack))),
        );
        let mut owners = vec![abi::NONE; partitions.items.len()];
        for (index, member) in (0..).zip(members) {
            for partition in partitions.indexes(&member.owned) {
                owners[partition as usize] = index;
            }
        }
        let (tag_first, tag_keys) =
            arrays.lists(members.iter().map(|it| it.tags.keys().map(Str::of)));
        let (user_data_first, user_data) =
            arrays.lists(members.iter().map(|it| it.user_data.clone()));
        abi::PartitionView {
            struct_size: size_of::<abi::PartitionView>() as u32,
            topic_count: topics.len() as u32,
            topic_names: arrays.texts(topics.iter().copied()),
            topic_ids: arrays.of(self.subscribed().map(|(_, id)| Uuid { bytes: id.to_be_bytes() })),
            topic_first: arrays.of(partitions.first.clone()),
            member_count: members.len() as u32,
            member_ids: arrays.texts(self.members.ids()),
            instance_ids: arrays.instance_ids(members),
            instance_rank: arrays.of(members.iter().map(|it| ranks.index(&rank(it)))),
            member_racks: arrays.racks(members, &racks),
            subscription_count: subscriptions.count(),
            member_subscription: arrays
                .of(members.iter().map(|it| subscriptions.index(&subscription(it)))),
            subscription_first,
            subscription_topics,
            current_owner: arrays.of(owners),
            rack_count: racks.count(),
            racks: arrays.texts(racks.0.iter().copied()),
            partition_rack_first,
            partition_racks,
            group_id: Str::of(GROUP_ID),
            client_ids: arrays.texts(members.iter().map(|it| &it.client_id)),
            client_hosts: arrays.texts(members.iter().map(|it| &it.client_host)),
            loads: arrays.loads(flags, &partitions, &self.loads),
            progress: arrays.progress(flags, &partitions, &self.progress),
            memo: abi::Bytes::of(&self.memo),
            now_ms: self.now_ms,
            joined_ms: arrays.of(members.iter().map(|it| it.joined_ms)),
            tag_first,
            tag_keys,
            tag_values: arrays.texts(members.iter().flat_map(|it| it.tags.values())),
            user_data_first,
            user_data,
            leader_racks: arrays.of(leaders.map(|it| it.map_or(abi::NONE, |it| racks.index(&it)))),
        }
    }

    pub(super) fn share_view(&self, arrays: &Arrays, flags: u32) -> abi::ShareView {
        let (members, numbering) = (&self.members.0, self.partitions());
        let group = abi::PartitionView {
            current_owner: std::ptr::null(),
            user_data_first: std::ptr::null(),
            instance_ids: arrays.of(members.iter().map(|_| Str::NULL)),
            instance_rank: arrays.of(0..members.len() as u32),
            ..self.consumer_view(arrays, flags)
        };
        let (first, partitions) =
            arrays.lists(members.iter().map(|it| numbering.indexes(&it.owned)));
        abi::ShareView {
            struct_size: size_of::<abi::ShareView>() as u32,
            group: arrays.of([group]),
            assignable: arrays
                .of(numbering.items.iter().map(|it| u8::from(!self.unassignable.contains(it)))),
            current: abi::MemberPartitions { first, partitions },
        }
    }

    /// Applies the host's rules to (partition, member) pairs.
    pub(super) fn validate(
        &self,
        pairs: &[(u32, u32)],
        shared: bool,
        flags: u32,
    ) -> Result<Assignment> {
        let invalid = |(topic, number): &Item, why: &str| {
            Err(Error::new(format!("partition {topic}-{number} {why}")))
        };
        let assignable = |item: &Item| !(shared && self.unassignable.contains(item));
        let partitions = self.partitions();
        let mut assigned = Assignment::empty(self.members.ids());
        let mut placed = BTreeSet::new();
        for &pair in pairs {
            let (item, member) = partitions.resolve("partition", pair, &self.members.0)?;
            if !member.topics.contains(&item.0) {
                return invalid(
                    item,
                    &format!("is assigned to '{}', which does not subscribe to it", member.id),
                );
            }
            if !assignable(item) {
                return invalid(item, "is not assignable");
            }
            if !assigned.add(&member.id, item) || !(placed.insert(item) || shared) {
                return invalid(item, "is assigned twice");
            }
        }
        match partitions.items.iter().find(|item| assignable(item) && !placed.contains(item)) {
            Some(item) if flags & abi::ASSIGNOR_LEAVES_UNASSIGNED == 0 => {
                invalid(item, "has no member")
            }
            _ => Ok(assigned),
        }
    }
}
