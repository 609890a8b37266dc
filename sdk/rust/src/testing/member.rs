//! The description of a member of a test group.

use super::Item;
use std::collections::{BTreeMap, BTreeSet};

/// A member of a [`Group`](super::Group) or [`StreamsGroup`](super::StreamsGroup). Each type of
/// group ignores what does not apply to it.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Member {
    pub(super) id: String,
    pub(super) instance_id: Option<String>,
    pub(super) rack: Option<String>,
    pub(super) client_id: String,
    pub(super) client_host: String,
    pub(super) topics: BTreeSet<String>,
    pub(super) owned: BTreeSet<Item>,
    pub(super) process: String,
    pub(super) tags: BTreeMap<String, String>,
    pub(super) cannot_run: BTreeSet<String>,
    pub(super) standby: BTreeSet<Item>,
    pub(super) warmup: BTreeSet<Item>,
    pub(super) offsets: BTreeMap<Item, (i64, i64)>,
    pub(super) joined_ms: i64,
    pub(super) user_data: Vec<u8>,
}

fn items(name: &str, numbers: impl IntoIterator<Item = usize>) -> impl Iterator<Item = Item> {
    numbers.into_iter().map(|number| (name.to_owned(), number))
}

impl Member {
    /// Describes a dynamic member on `/127.0.0.1` whose client id and process id are also `id`.
    pub fn new(id: &str) -> Self {
        Self { id: id.into(), process: id.into(), ..Self::default() }.client(id, "/127.0.0.1")
    }

    /// Makes the member static.
    pub fn instance_id(mut self, id: &str) -> Self {
        self.instance_id = Some(id.into());
        self
    }

    /// Sets the rack.
    pub fn rack(mut self, rack: &str) -> Self {
        self.rack = Some(rack.into());
        self
    }

    /// Sets the client id and host.
    pub fn client(mut self, id: &str, host: &str) -> Self {
        (self.client_id, self.client_host) = (id.into(), host.into());
        self
    }

    /// Adds topics to the subscription. They need not exist.
    pub fn subscribe(mut self, topics: impl IntoIterator<Item: Into<String>>) -> Self {
        self.topics.extend(topics.into_iter().map(Into::into));
        self
    }

    /// Adds current partitions of a topic, or active tasks of a subtopology.
    pub fn owns(mut self, name: &str, partitions: impl IntoIterator<Item = usize>) -> Self {
        self.owned.extend(items(name, partitions));
        self
    }

    /// Sets a streams member's process id.
    pub fn process(mut self, id: &str) -> Self {
        self.process = id.into();
        self
    }

    /// Sets when the member joined, which is otherwise unknown.
    pub fn joined_ms(self, joined_ms: i64) -> Self {
        Self { joined_ms, ..self }
    }

    /// Sets the user data in the subscription of a consumer group's member.
    pub fn user_data(self, data: impl Into<Vec<u8>>) -> Self {
        Self { user_data: data.into(), ..self }
    }

    /// Sets a tag: one from the operator, or a client tag of a streams member.
    pub fn tag(mut self, key: &str, value: &str) -> Self {
        self.tags.insert(key.into(), value.into());
        self
    }

    /// Gives a streams member a topology that lacks a subtopology.
    pub fn cannot_run(mut self, subtopology: &str) -> Self {
        self.cannot_run.insert(subtopology.into());
        self
    }

    /// Adds current standby tasks.
    pub fn standby(
        mut self,
        subtopology: &str,
        partitions: impl IntoIterator<Item = usize>,
    ) -> Self {
        self.standby.extend(items(subtopology, partitions));
        self
    }

    /// Adds current warm-up tasks.
    pub fn warmup(
        mut self,
        subtopology: &str,
        partitions: impl IntoIterator<Item = usize>,
    ) -> Self {
        self.warmup.extend(items(subtopology, partitions));
        self
    }

    /// Reports the offset and end offset of a task's state.
    pub fn offsets(mut self, subtopology: &str, partition: usize, offset: i64, end: i64) -> Self {
        self.offsets.insert((subtopology.into(), partition), (offset, end));
        self
    }
}

/// The members of a group, in the order of their ids.
#[derive(Clone, Debug, Default)]
pub(super) struct Roster(pub Vec<Member>);

impl Roster {
    #[track_caller]
    pub fn add(&mut self, member: Member) {
        match self.0.binary_search_by(|other| other.id.cmp(&member.id)) {
            Ok(_) => panic!("there already is a member '{}'", member.id),
            Err(at) => self.0.insert(at, member),
        }
    }

    #[track_caller]
    pub fn remove(&mut self, id: &str) {
        assert!(self.0.iter().any(|member| member.id == id), "there is no member '{id}'");
        self.0.retain(|member| member.id != id);
    }

    pub fn ids(&self) -> impl Iterator<Item = &String> {
        self.0.iter().map(|member| &member.id)
    }
}
