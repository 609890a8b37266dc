//! The result of a test run, by names.

use super::Item;
use std::collections::{BTreeMap, BTreeSet};

/// Each member's partitions, or its tasks in one role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment(pub(super) BTreeMap<String, BTreeSet<Item>>);

impl Assignment {
    pub(super) fn empty<'a>(members: impl Iterator<Item = &'a String>) -> Self {
        Self(members.map(|id| (id.clone(), BTreeSet::new())).collect())
    }

    /// Returns false if the member already has the item.
    pub(super) fn add(&mut self, member: &str, item: &Item) -> bool {
        self.0.entry(member.into()).or_default().insert(item.clone())
    }

    pub(super) fn items(&self, member: &str) -> BTreeSet<Item> {
        self.0.get(member).cloned().unwrap_or_default()
    }

    /// Returns a member's (topic, partition) or (subtopology, partition) pairs in ascending order.
    ///
    /// # Panics
    /// If the group had no such member.
    #[track_caller]
    pub fn of(&self, member: &str) -> Vec<(&str, usize)> {
        let Some(items) = self.0.get(member) else { panic!("there is no member '{member}'") };
        items.iter().map(|(name, number)| (name.as_str(), *number)).collect()
    }

    /// Returns the members that have a partition or task, in the order of their ids.
    pub fn members_with(&self, name: &str, partition: usize) -> Vec<&str> {
        let item = (name.to_owned(), partition);
        self.0
            .iter()
            .filter(|(_, items)| items.contains(&item))
            .map(|(id, _)| id.as_str())
            .collect()
    }

    /// Returns how many items each member has, in the order of member ids.
    pub fn counts(&self) -> Vec<usize> {
        self.0.values().map(BTreeSet::len).collect()
    }

    /// Counts the items that were taken from members since `before`. Members that left do not count.
    pub fn moves_since(&self, before: &Self) -> usize {
        let lost = |(id, now)| Some(before.0.get::<String>(id)?.difference(now).count());
        self.0.iter().filter_map(lost).sum()
    }
}

/// Each member's tasks by role.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TaskAssignment {
    /// The active tasks.
    pub active: Assignment,
    /// The standby tasks.
    pub standby: Assignment,
    /// The warm-up tasks that the assignor named.
    pub warmup: Assignment,
}
