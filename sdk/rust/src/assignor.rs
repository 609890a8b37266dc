//! The traits that an assignor implements.

use crate::{
    Declaration, Host, PartitionSink, PartitionView, Result, ShareView, TaskSink, TaskView,
};

/// What assignors of every group type have in common.
///
/// `assign` must give the same result for the same view and options, so do not let it depend on
/// the iteration order of a `HashMap`. It may run for several groups at once, and the host may
/// create several instances, so keep state between runs only with [`Host::remember`].
///
/// An error or a panic fails only the call. After a failed run, the group falls back to the next
/// assignor.
pub trait Assignor: Sized + Send + Sync + 'static {
    /// The options that [`Host::option`] may read.
    const OPTIONS: &'static [Declaration] = &[];

    /// Asks for each partition's or task's [`Load`](crate::Load). The assignor then also runs
    /// periodically.
    const WANTS_LOADS: bool = false;

    /// Asks for each partition's or task's [`Progress`](crate::Progress), and includes
    /// `WANTS_LOADS`.
    const WANTS_PROGRESS: bool = false;

    /// Allows a result that leaves partitions without a member. Task assignors cannot do that.
    const LEAVES_UNASSIGNED: bool = false;

    /// Asks for periodic runs, which an assignor needs if its result depends on the view's
    /// `now_ms`.
    const PERIODIC: bool = false;

    /// Creates an instance, and may block. An error stops the start-up or refuses the reload.
    /// Option values can change later, so read them in `assign`.
    fn new(host: &Host) -> Result<Self>;

    /// Checks proposed option values, which `host` returns during this call. An error refuses
    /// them. The host calls this at start-up, on a reload and when a group config is altered.
    fn validate_options(&self, host: &Host) -> Result {
        let _ = host;
        Ok(())
    }
}

/// The assignor of a consumer group.
pub trait PartitionAssignor: Assignor {
    /// Gives each partition to exactly one member that subscribes to its topic.
    fn assign(&self, host: &Host, view: &PartitionView, out: &mut PartitionSink) -> Result;
}

/// The assignor of a share group.
pub trait ShareAssignor: Assignor {
    /// Gives each assignable partition, and no other, to one or more members that subscribe to its
    /// topic.
    fn assign(&self, host: &Host, view: &ShareView, out: &mut PartitionSink) -> Result;
}

/// The assignor of a streams group.
pub trait TaskAssignor: Assignor {
    /// Gives each task that some member can run exactly one active member. Stateful tasks may also
    /// get standby and warm-up members. A member must be able to run its tasks, and no process may
    /// get a task twice.
    fn assign(&self, host: &Host, view: &TaskView, out: &mut TaskSink) -> Result;
}
