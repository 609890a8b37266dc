//! The views and the sink of consumer and share assignors.

use crate::arrays::{
    Lists, Members, Ranges, Texts, array, check_index, emit, members_of, optional, read_sized,
};
use crate::{Indexes, Load, Member, Progress, Uuid, abi};
use std::borrow::Cow;
use std::marker::PhantomData;
use std::ops::{Deref, Range};

/// The topics, members and subscriptions of a consumer or share group.
///
/// Topics, members and racks are indexes from 0, and partitions are numbered through all topics.
/// An index that is out of range causes a panic.
pub struct GroupView<'a> {
    pub(crate) group_id: &'a [u8],
    topic_names: Texts<'a>,
    topic_ids: &'a [Uuid],
    partitions: Ranges<'a>,
    members: Members<'a>,
    instance_rank: &'a [u32],
    subscription_count: usize,
    member_subscription: &'a [u32],
    subscriptions: Lists<'a>,
    racks: Texts<'a>,
    partition_racks: Lists<'a>,
    leader_racks: &'a [u32],
    loads: &'a [Load],
    progress: &'a [abi::RawProgress],
    memo: &'a [u8],
    now_ms: i64,
    tags: [Lists<'a, abi::Str>; 2],
    user_data: Lists<'a, u8>,
}

impl<'a> GroupView<'a> {
    /// # Safety
    /// The arrays of `view` are as partition_assignor.h describes them, for `'a`.
    unsafe fn new(view: &abi::PartitionView) -> Self {
        let (topics, members) = (view.topic_count as usize, view.member_count as usize);
        let subscription_count = view.subscription_count as usize;
        let rack_first =
            if view.rack_count == 0 { std::ptr::null() } else { view.partition_rack_first };
        // SAFETY: Each length is the one that the header states.
        unsafe {
            let partitions = Ranges::new(view.topic_first, topics);
            Self {
                group_id: view.group_id.bytes(),
                topic_names: Texts::new(view.topic_names, topics),
                topic_ids: array(view.topic_ids, topics),
                partitions,
                members: members_of!(view),
                instance_rank: array(view.instance_rank, members),
                subscription_count,
                member_subscription: array(view.member_subscription, members),
                subscriptions: Lists::new(
                    view.subscription_first,
                    subscription_count,
                    view.subscription_topics,
                ),
                racks: Texts::new(view.racks, view.rack_count as usize),
                partition_racks: Lists::new(rack_first, partitions.total(), view.partition_racks),
                leader_racks: array(view.leader_racks, partitions.total()),
                loads: array(view.loads, partitions.total()),
                progress: array(view.progress, partitions.total()),
                memo: array(view.memo.data, view.memo.size),
                now_ms: view.now_ms,
                tags: [view.tag_keys, view.tag_values]
                    .map(|texts| Lists::new(view.tag_first, members, texts)),
                user_data: Lists::new(view.user_data_first, members, view.user_data),
            }
        }
    }

    /// Returns the time of the run in milliseconds since 1970, or 0 if the host does not provide it.
    pub fn now_ms(&self) -> i64 {
        self.now_ms
    }

    /// Returns the existing topics that a member subscribes to, in Kafka's order of topic ids.
    pub fn topics(&self) -> Range<usize> {
        0..self.topic_names.len()
    }

    /// Returns a topic's name.
    #[track_caller]
    pub fn topic_name(&self, topic: usize) -> Cow<'a, str> {
        self.topic_names.at(topic)
    }

    /// Returns a topic's id.
    #[track_caller]
    pub fn topic_id(&self, topic: usize) -> Uuid {
        self.topic_ids[topic]
    }

    /// Returns the number of partitions of all topics.
    pub fn partition_count(&self) -> usize {
        self.partitions.total()
    }

    /// Returns a topic's partitions. The first is the one that Kafka calls partition 0.
    #[track_caller]
    pub fn partitions(&self, topic: usize) -> Range<usize> {
        self.partitions.at(topic)
    }

    /// Returns a partition's topic, and its number in that topic.
    #[track_caller]
    pub fn locate(&self, partition: usize) -> (usize, usize) {
        self.partitions.locate(partition)
    }

    /// Returns the members, in the order of their ids.
    pub fn members(&self) -> Range<usize> {
        0..self.members.ids.len()
    }

    /// Returns a member's ids, rack, join time, tags and user data.
    #[track_caller]
    pub fn member(&self, member: usize) -> Member<'a> {
        let known = self.members.at(member);
        let [keys, values] = self.tags.map(|texts| texts.at(member));
        // SAFETY: The caller of `new` guaranteed each string for 'a.
        let tags =
            keys.iter().zip(values).map(|(key, value)| unsafe { (key.text(), value.text()) });
        Member { tags: tags.collect(), user_data: self.user_data.at(member), ..known }
    }

    /// Returns a member's place in the order of Kafka's range assignor: static members by instance
    /// id, then dynamic members.
    #[track_caller]
    pub fn instance_rank(&self, member: usize) -> usize {
        self.instance_rank[member] as usize
    }

    /// Returns the number of distinct subscriptions, which is 1 in a homogeneous group.
    pub fn subscription_count(&self) -> usize {
        self.subscription_count
    }

    /// Returns an index that members with equal subscriptions share.
    #[track_caller]
    pub fn subscription(&self, member: usize) -> usize {
        self.member_subscription[member] as usize
    }

    /// Returns a member's topics in ascending order.
    #[track_caller]
    pub fn subscribed_topics(&self, member: usize) -> Indexes<'a> {
        Indexes::new(self.subscriptions.at(self.subscription(member)))
    }

    /// Tells whether a member subscribes to a topic.
    #[track_caller]
    pub fn subscribes(&self, member: usize, topic: usize) -> bool {
        check_index(topic, self.topic_names.len());
        self.subscriptions.at(self.subscription(member)).binary_search(&(topic as u32)).is_ok()
    }

    /// Collects a topic's subscribers in ascending order. This visits every member.
    #[track_caller]
    pub fn subscribers(&self, topic: usize) -> Vec<usize> {
        check_index(topic, self.topic_names.len());
        self.members().filter(|&member| self.subscribes(member, topic)).collect()
    }

    /// Returns the racks of members and replicas, in the order of their names.
    pub fn racks(&self) -> Range<usize> {
        0..self.racks.len()
    }

    /// Returns a rack's name.
    #[track_caller]
    pub fn rack_name(&self, rack: usize) -> Cow<'a, str> {
        self.racks.at(rack)
    }

    /// Returns the racks that have a replica of a partition.
    #[track_caller]
    pub fn partition_racks(&self, partition: usize) -> Indexes<'a> {
        Indexes::new(self.partition_racks.at(partition))
    }

    /// Returns the rack of a partition's leader, if the host knows it.
    #[track_caller]
    pub fn leader_rack(&self, partition: usize) -> Option<usize> {
        check_index(partition, self.partition_count());
        self.leader_racks.get(partition).copied().and_then(optional)
    }

    /// Returns a partition's load if the assignor sets
    /// [`WANTS_LOADS`](crate::Assignor::WANTS_LOADS).
    #[track_caller]
    pub fn load(&self, partition: usize) -> Option<Load> {
        check_index(partition, self.partition_count());
        self.loads.get(partition).copied()
    }

    /// Returns a partition's progress if the assignor sets
    /// [`WANTS_PROGRESS`](crate::Assignor::WANTS_PROGRESS).
    #[track_caller]
    pub fn progress(&self, partition: usize) -> Option<Progress> {
        check_index(partition, self.partition_count());
        self.progress.get(partition).map(Progress::from_raw)
    }

    /// Returns what the group's last accepted run gave to [`remember`](crate::Host::remember). It
    /// may be empty at any time.
    pub fn memo(&self) -> &'a [u8] {
        self.memo
    }
}

/// A consumer group: a [`GroupView`] and the previous target assignment.
pub struct PartitionView<'a> {
    group: GroupView<'a>,
    current_owner: &'a [u32],
}

impl PartitionView<'_> {
    /// # Safety
    /// `view` is the host's view, and the result does not outlive the callback.
    pub(crate) unsafe fn new(view: *const abi::PartitionView) -> Self {
        // SAFETY: The header states one owner for each partition.
        unsafe {
            let view = read_sized(view);
            let group = GroupView::new(&view);
            Self { current_owner: array(view.current_owner, group.partition_count()), group }
        }
    }

    /// Returns a partition's member in the previous target. It may no longer be a subscriber.
    #[track_caller]
    pub fn current_owner(&self, partition: usize) -> Option<usize> {
        check_index(partition, self.partition_count());
        self.current_owner.get(partition).copied().and_then(optional)
    }
}

impl<'a> Deref for PartitionView<'a> {
    type Target = GroupView<'a>;

    fn deref(&self) -> &GroupView<'a> {
        &self.group
    }
}

/// A share group: a [`GroupView`], the assignable partitions and the previous target assignment.
pub struct ShareView<'a> {
    group: GroupView<'a>,
    assignable: &'a [u8],
    current: Lists<'a>,
}

impl<'a> ShareView<'a> {
    /// # Safety
    /// `view` is the host's view, and the result does not outlive the callback.
    pub(crate) unsafe fn new(view: *const abi::ShareView) -> Self {
        // SAFETY: Each length is the one that share_assignor.h states.
        unsafe {
            let view = read_sized(view);
            let group = GroupView::new(&read_sized(view.group));
            Self {
                assignable: array(view.assignable, group.partition_count()),
                current: Lists::new(
                    view.current.first,
                    group.members().len(),
                    view.current.partitions,
                ),
                group,
            }
        }
    }

    /// Tells whether a partition's share state is initialized. Only then may it be assigned.
    #[track_caller]
    pub fn is_assignable(&self, partition: usize) -> bool {
        self.assignable[partition] != 0
    }

    /// Returns a member's partitions in the previous target, in ascending order. They may no longer
    /// be subscribed or assignable.
    #[track_caller]
    pub fn current_partitions(&self, member: usize) -> Indexes<'a> {
        Indexes::new(self.current.at(member))
    }
}

impl<'a> Deref for ShareView<'a> {
    type Target = GroupView<'a>;

    fn deref(&self) -> &GroupView<'a> {
        &self.group
    }
}

/// Takes the result of a consumer or share assignor. The host validates it after the run.
// The lifetime keeps safe code from swapping the sinks of two nested runs.
pub struct PartitionSink<'a>(abi::PartitionSink, PhantomData<&'a ()>);

impl PartitionSink<'_> {
    /// # Safety
    /// `sink` is the host's sink, and the result does not outlive the callback.
    pub(crate) unsafe fn new(sink: *const abi::PartitionSink) -> Self {
        // SAFETY: The sink is valid.
        Self(unsafe { read_sized(sink) }, PhantomData)
    }

    /// Gives a partition to a member. In a share group, each call adds one member.
    #[track_caller]
    pub fn assign(&mut self, partition: usize, member: usize) {
        // SAFETY: The callback is still running, on this thread.
        unsafe { emit(self.0.assign, self.0.this, partition, member) }
    }
}
