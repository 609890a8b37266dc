//! Runs an assignor without a server, for a plugin's own tests.
//!
//! Describe a [`Group`] or [`StreamsGroup`] by names and pass it to a [`TestHost`]. That calls the
//! assignor through its C table and applies the host's rules to the result. An error, a panic, a
//! refused option or an invalid result becomes an [`Error`](crate::Error). The builders panic if
//! the description contradicts itself.

mod assignment;
mod base;
mod group;
mod host;
mod member;
mod options;
mod output;
mod streams_group;
mod view_arrays;

pub use assignment::{Assignment, TaskAssignment};
pub use group::Group;
pub use host::TestHost;
pub use member::Member;
pub use streams_group::StreamsGroup;

/// The id of every test group.
const GROUP_ID: &str = "test-group";

/// A partition as (topic, number), or a task as (subtopology, partition).
type Item = (String, usize);
