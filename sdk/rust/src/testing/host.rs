//! The test host, which takes an assignor's C table through its whole life cycle.

use super::base::{FakeBase, Running};
use super::options::Values;
use super::output::FakeOutput;
use super::view_arrays::Arrays;
use super::{Assignment, GROUP_ID, Group, StreamsGroup, TaskAssignment};
use crate::abi::{self, Str};
use crate::export::{consumer_table, share_table, streams_table};
use crate::{Declaration, Error, Level, PartitionAssignor, Result, ShareAssignor, TaskAssignor};
use crate::{PartitionView, ShareView, TaskView};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::c_void;
use std::ptr;

/// Runs assignors as the host does. Each run creates an instance, validates its options for the
/// host and for the group `test-group`, calls `assign`, and destroys the instance.
///
/// Whatever base assignor the assignor names, this host runs a fake. That does not rebalance, so the
/// current assignment decides what it returns:
/// - A selected partition or task stays with its members that are selected and can have it.
/// - Any other goes to the selected member that can have it and has the fewest.
/// - Standbys go to the first selected members on other processes.
///
/// `muster assign` and `muster plugin check` run the real assignors.
#[derive(Debug, Default)]
pub struct TestHost {
    options: BTreeMap<String, String>,
    log: Logged,
    base_calls: RefCell<Vec<String>>,
    base_failure: Option<String>,
    output: FakeOutput,
}

type Services = (abi::Log, abi::BaseAssignor, abi::RunOutput);
type Logged = RefCell<Vec<(Level, String)>>;
/// The (item, member) pairs of a sink, by role.
type Collected = RefCell<[Vec<(u32, u32)>; 3]>;

impl TestHost {
    /// Makes a host on which every option has its default.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets a host option or group config, as text.
    #[must_use]
    pub fn option(mut self, name: &str, value: &str) -> Self {
        self.options.insert(name.into(), value.into());
        self
    }

    /// Returns what assignors have logged so far, at every level.
    pub fn log(&self) -> Vec<(Level, String)> {
        self.log.borrow().clone()
    }

    /// Makes each call of a base assignor fail with this message.
    #[must_use]
    pub fn base_failure(self, message: &str) -> Self {
        Self { base_failure: Some(message.into()), ..self }
    }

    /// Returns the name in each call of a base assignor so far.
    pub fn base_calls(&self) -> Vec<String> {
        self.base_calls.borrow().clone()
    }

    /// Returns what the last run remembered. To carry it into the next, pass it to the group's
    /// `memo`.
    pub fn memo(&self) -> Vec<u8> {
        self.output.memo.borrow().clone()
    }

    /// Returns the reason that the last run gave for a partition of a topic, or for a task of a
    /// subtopology.
    pub fn reason(&self, name: &str, partition: usize) -> Option<String> {
        self.output.reasons.borrow().get(&(name.into(), partition)).cloned()
    }

    /// Runs a consumer group's assignor and validates the result.
    pub fn assign_consumer<A: PartitionAssignor>(&self, group: &Group) -> Result<Assignment> {
        let (table, arrays) = (consumer_table::<A>(), Arrays::default());
        self.output.reset(group.partitions().items);
        let view = group.consumer_view(&arrays, table.flags);
        // SAFETY: The arrays outlive the run.
        let safe = unsafe { PartitionView::new(&view) };
        let [pairs, ..] =
            self.run(table, A::OPTIONS, (&view, Running::Consumer(&safe)), partition_sink)?;
        group.validate(&pairs, false, table.flags)
    }

    /// Runs a share group's assignor and validates the result.
    pub fn assign_share<A: ShareAssignor>(&self, group: &Group) -> Result<Assignment> {
        let (table, arrays) = (share_table::<A>(), Arrays::default());
        self.output.reset(group.partitions().items);
        let view = group.share_view(&arrays, table.flags);
        // SAFETY: The arrays outlive the run.
        let safe = unsafe { ShareView::new(&view) };
        let [pairs, ..] =
            self.run(table, A::OPTIONS, (&view, Running::Share(&safe)), partition_sink)?;
        group.validate(&pairs, true, table.flags)
    }

    /// Runs a streams group's assignor and validates the result.
    pub fn assign_streams<A: TaskAssignor>(&self, group: &StreamsGroup) -> Result<TaskAssignment> {
        let (table, arrays) = (streams_table::<A>(), Arrays::default());
        self.output.reset(group.tasks().items);
        let view = group.view(&arrays, table.flags);
        // SAFETY: The arrays outlive the run.
        let safe = unsafe { TaskView::new(&view) };
        let [active, standby, warmup] =
            self.run(table, A::OPTIONS, (&view, Running::Streams(&safe)), task_sink)?;
        group.validate([&active, &standby, &warmup])
    }

    fn run<View, Sink>(
        &self,
        table: &abi::Table<View, Sink>,
        declared: &[Declaration],
        (view, running): (&View, Running),
        sink: fn(&Collected) -> Sink,
    ) -> Result<[Vec<(u32, u32)>; 3]> {
        let values = Values::new(declared, &self.options)?;
        let options = values.table();
        let log = abi::Log {
            struct_size: size_of::<abi::Log>() as u32,
            this: this(&self.log),
            write: Some(write_log),
            enabled: None,
        };
        let base =
            FakeBase { running, called: &self.base_calls, failure: self.base_failure.as_deref() };
        let services: Services = (log, base.table(), self.output.table());
        let host = abi::Host {
            struct_size: size_of::<abi::Host>() as u32,
            abi_major: abi::ABI_MAJOR,
            abi_minor: abi::ABI_MINOR,
            version: c"test".as_ptr(),
            this: this(&services),
            get_service: Some(get_service),
        };
        let message = RefCell::new(String::new());
        let error = abi::ErrorSink {
            struct_size: size_of::<abi::ErrorSink>() as u32,
            this: this(&message),
            error: Some(write_error),
        };
        let collected = Collected::default();
        // SAFETY: The tables and the view outlive the instance, which is destroyed here.
        let succeeded = unsafe {
            let instance = (table.create)(&host, &options, &error);
            !instance.is_null() && {
                let valid = |group: &str| {
                    (table.validate_options)(instance, Str::of(group), &error) == abi::OK
                };
                let assign = || (table.assign)(instance, view, &sink(&collected), &error);
                let succeeded =
                    valid("") && valid(GROUP_ID) && self.output.during(assign) == abi::OK;
                (table.destroy)(instance);
                succeeded
            }
        };
        if !succeeded {
            return Err(Error::new(message.take()));
        }
        self.output.validate().map(|()| collected.take())
    }
}

fn this<T>(target: &T) -> *mut c_void {
    ptr::from_ref(target).cast_mut().cast()
}

fn partition_sink(collected: &Collected) -> abi::PartitionSink {
    abi::PartitionSink {
        struct_size: size_of::<abi::PartitionSink>() as u32,
        this: this(collected),
        assign: Some(collect::<0>),
    }
}

fn task_sink(collected: &Collected) -> abi::TaskSink {
    abi::TaskSink {
        struct_size: size_of::<abi::TaskSink>() as u32,
        this: this(collected),
        active: Some(collect::<0>),
        standby: Some(collect::<1>),
        warmup: Some(collect::<2>),
    }
}

unsafe extern "C" fn collect<const ROLE: usize>(
    this: *mut c_void,
    first: u32,
    count: u32,
    members: *const u32,
) {
    // SAFETY: `this` is the run's `Collected`, and `members` has `count` elements.
    let (collected, members) =
        unsafe { (&*this.cast::<Collected>(), crate::arrays::array(members, count as usize)) };
    collected.borrow_mut()[ROLE].extend((first..=u32::MAX).zip(members.iter().copied()));
}

unsafe extern "C" fn get_service(services: *mut c_void, id: Str) -> *const c_void {
    // SAFETY: `services` are the run's, and `id` is valid during the call.
    match unsafe { (&*services.cast::<Services>(), id.bytes()) } {
        ((log, ..), id) if id == abi::SERVICE_LOG.to_bytes() => this(log),
        ((_, base, _), id) if id == abi::SERVICE_BASE_ASSIGNOR.to_bytes() => this(base),
        ((.., output), id) if id == abi::SERVICE_RUN_OUTPUT.to_bytes() => this(output),
        _ => ptr::null(),
    }
}

unsafe extern "C" fn write_log(this: *mut c_void, level: i32, message: Str) {
    let level = [Level::Debug, Level::Info, Level::Warn, Level::Error][level as usize];
    // SAFETY: `this` is the host's log, and `message` is valid during the call.
    unsafe { (*this.cast::<Logged>()).borrow_mut().push((level, message.text().into())) }
}

unsafe extern "C" fn write_error(this: *mut c_void, message: Str) {
    // SAFETY: `this` is the run's message, and `message` is valid during the call.
    unsafe { (*this.cast::<RefCell<String>>()).replace(message.text().into()) };
}
