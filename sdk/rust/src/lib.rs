//! Server-side assignors for Muster in safe Rust.
//!
//! A plugin is a `cdylib` crate. Each assignor implements [`Assignor`] and the trait of its group
//! type: [`PartitionAssignor`], [`ShareAssignor`] or [`TaskAssignor`]. [`export!`] lists them. The
//! feature `testing` adds a module of that name, which runs them without a server.
//!
//! ```
//! use muster_sdk::{Assignor, Host, PartitionAssignor, PartitionSink, PartitionView, Result};
//!
//! struct RoundRobin;
//!
//! impl Assignor for RoundRobin {
//!     fn new(_: &Host) -> Result<Self> {
//!         Ok(Self)
//!     }
//! }
//!
//! impl PartitionAssignor for RoundRobin {
//!     fn assign(&self, _: &Host, view: &PartitionView, out: &mut PartitionSink) -> Result {
//!         for topic in view.topics() {
//!             let members = view.subscribers(topic).into_iter().cycle();
//!             for (partition, member) in view.partitions(topic).zip(members) {
//!                 out.assign(partition, member);
//!             }
//!         }
//!         Ok(())
//!     }
//! }
//!
//! muster_sdk::export! {
//!     id: "org.example.round-robin",
//!     consumer "round-robin" => RoundRobin,
//! }
//!
//! use muster_sdk::testing::{Group, Member, TestHost};
//! let group = Group::new()
//!     .topic("orders", 3)
//!     .member(Member::new("a").subscribe(["orders"]))
//!     .member(Member::new("b").subscribe(["orders"]));
//! let assigned = TestHost::new().assign_consumer::<RoundRobin>(&group)?;
//! assert_eq!(assigned.of("a"), [("orders", 0), ("orders", 2)]);
//! # Ok::<(), muster_sdk::Error>(())
//! ```

#[cfg(panic = "abort")]
compile_error!(
    "muster-sdk must catch panics before they reach the host; remove `panic = \"abort\"` from the profile"
);

pub mod abi;
mod arrays;
mod assignor;
mod base;
mod error;
mod export;
mod host;
mod options;
mod partitions;
mod progress;
mod tasks;
#[cfg(feature = "testing")]
pub mod testing;

pub use abi::{Load, Uuid};
pub use arrays::{Indexes, Member};
pub use assignor::{Assignor, PartitionAssignor, ShareAssignor, TaskAssignor};
pub use base::{Selection, TaskPlan};
pub use error::{Error, Result};
pub use host::{Host, Level};
pub use options::{Declaration, Opt, OptionValue};
pub use partitions::{GroupView, PartitionSink, PartitionView, ShareView};
pub use progress::Progress;
pub use tasks::{TaskSink, TaskView};

#[doc(hidden)]
pub use export::{Descriptor, Export};
