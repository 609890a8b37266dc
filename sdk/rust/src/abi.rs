//! The parts of the C headers in `muster/abi` that assignors use. The headers state the contracts.
//!
//! An assignor does not need this module. `tests/layout.rs` compares every item with the headers.
#![allow(missing_docs)]

use std::ffi::{CStr, c_char, c_void};

pub const ABI_MAJOR: u32 = 0;
pub const ABI_MINOR: u32 = 12;
pub const ABI_OLDEST_MINOR: u32 = 11;
pub const NONE: u32 = u32::MAX;

pub const OK: i32 = 0;
pub const INVALID_ARGUMENT: i32 = 1;
pub const INTERNAL: i32 = 4;

pub const OPTION_BOOL: i32 = 0;
pub const OPTION_INT64: i32 = 1;
pub const OPTION_FLOAT64: i32 = 2;
pub const OPTION_STRING: i32 = 3;
pub const OPTION_LIST: i32 = 4;
pub const OPTION_HOST: i32 = 0;
pub const OPTION_GROUP: i32 = 1;
pub const OPTION_INTERNAL: u32 = 1;
pub const OPTION_DISTINCT: u32 = 2;
pub const OPTION_SECRET: u32 = 4;

pub const LOG_DEBUG: i32 = 0;
pub const LOG_INFO: i32 = 1;
pub const LOG_WARN: i32 = 2;
pub const LOG_ERROR: i32 = 3;

pub const ASSIGNOR_WANTS_LOADS: u32 = 1;
pub const ASSIGNOR_LEAVES_UNASSIGNED: u32 = 2;
pub const ASSIGNOR_PERIODIC: u32 = 4;
pub const ASSIGNOR_WANTS_PROGRESS: u32 = 16 | ASSIGNOR_WANTS_LOADS;

pub const PROGRESS_PAUSED: u32 = 1;
pub const PROGRESS_AGE_AT_LEAST: u32 = 2;

pub const MEMO_MAX: usize = 4_194_304;
pub const REASONS_MAX: usize = 100;
pub const REASON_SIZE_MAX: usize = 200;

pub const SERVICE_LOG: &CStr = c"muster.log/1";
pub const SERVICE_BASE_ASSIGNOR: &CStr = c"muster.base-assignor/1";
pub const SERVICE_RUN_OUTPUT: &CStr = c"muster.run-output/1";
pub const IFACE_PARTITION_ASSIGNOR: &CStr = c"muster.consumer.partition-assignor/1";
pub const IFACE_SHARE_ASSIGNOR: &CStr = c"muster.share.partition-assignor/1";
pub const IFACE_TASK_ASSIGNOR: &CStr = c"muster.streams.task-assignor/1";

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Str {
    pub data: *const c_char,
    pub size: usize,
}

#[repr(C)]
pub struct Bytes {
    pub data: *const u8,
    pub size: usize,
}

/// A topic id as Kafka's wire format has it.
#[repr(C)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Uuid {
    pub bytes: [u8; 16],
}

/// The load of a partition, or the sum over a task's source partitions. An unknown value is -1.
#[repr(C)]
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Load {
    /// In a share group, this is the share-partition start offset.
    pub committed_offset: i64,
    pub end_offset: i64,
    /// Offsets per second.
    pub produce_rate: f64,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct RawProgress {
    pub age_ms: i64,
    pub advanced_ms: i64,
    pub commit_rate: f64,
    pub flags: u32,
    pub reserved: u32,
}

#[repr(C)]
pub struct ErrorSink {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub error: Option<unsafe extern "C" fn(*mut c_void, Str)>,
}

#[repr(C)]
pub struct Host {
    pub struct_size: u32,
    pub abi_major: u32,
    pub abi_minor: u32,
    pub version: *const c_char,
    pub this: *mut c_void,
    pub get_service: Option<unsafe extern "C" fn(*mut c_void, Str) -> *const c_void>,
}

#[repr(C)]
pub struct Log {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub write: Option<unsafe extern "C" fn(*mut c_void, i32, Str)>,
    pub enabled: Option<unsafe extern "C" fn(*mut c_void, i32) -> i32>,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct DeclaredOption {
    pub name: *const c_char,
    pub r#type: i32,
    pub scope: i32,
    pub config_type: i32,
    pub flags: u32,
    pub default_value: *const c_char,
    pub min: *const c_char,
    pub max: *const c_char,
    pub one_of: *const c_char,
    pub default_of: *const c_char,
    pub min_of: *const c_char,
    pub max_of: *const c_char,
    pub above: *const c_char,
    pub names: *const c_char,
    pub doc: *const c_char,
    pub since: *const c_char,
}

#[repr(C)]
pub struct Options {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub find: Option<unsafe extern "C" fn(*mut c_void, Str) -> i32>,
    pub boolean: Option<unsafe extern "C" fn(*mut c_void, i32, Str) -> i32>,
    pub int64: Option<unsafe extern "C" fn(*mut c_void, i32, Str) -> i64>,
    pub float64: Option<unsafe extern "C" fn(*mut c_void, i32, Str) -> f64>,
    pub string: Option<unsafe extern "C" fn(*mut c_void, i32, Str) -> Str>,
    pub list: Option<unsafe extern "C" fn(*mut c_void, i32, Str, *mut *const Str) -> u32>,
}

#[repr(C)]
pub struct Feature {
    pub name: *const c_char,
    pub min: i16,
    pub max: i16,
    pub default_level: i16,
}

#[repr(C)]
pub struct Export {
    pub interface_id: *const c_char,
    pub name: *const c_char,
    pub table: *const c_void,
    pub options: *const DeclaredOption,
    pub option_count: u32,
    pub features: *const Feature,
    pub feature_count: u32,
}

#[repr(C)]
pub struct Plugin {
    pub struct_size: u32,
    pub abi_major: u32,
    pub abi_minor: u32,
    pub export_count: u32,
    pub id: *const c_char,
    pub version: *const c_char,
    pub license: *const c_char,
    pub exports: *const Export,
}

/// The table of an assignor. The three kinds differ only in their view and sink.
#[repr(C)]
pub struct Table<View, Sink> {
    pub struct_size: u32,
    pub create: unsafe extern "C" fn(*const Host, *const Options, *const ErrorSink) -> *mut c_void,
    pub destroy: unsafe extern "C" fn(*mut c_void),
    pub assign: Assign<View, Sink>,
    pub flags: u32,
    pub validate_options: unsafe extern "C" fn(*mut c_void, Str, *const ErrorSink) -> i32,
}

pub type Assign<View, Sink> =
    unsafe extern "C" fn(*mut c_void, *const View, *const Sink, *const ErrorSink) -> i32;
pub type SinkFunction = Option<unsafe extern "C" fn(*mut c_void, u32, u32, *const u32)>;

#[repr(C)]
pub struct PartitionView {
    pub struct_size: u32,
    pub topic_count: u32,
    pub topic_names: *const Str,
    pub topic_ids: *const Uuid,
    pub topic_first: *const u32,
    pub member_count: u32,
    pub member_ids: *const Str,
    pub instance_ids: *const Str,
    pub instance_rank: *const u32,
    pub member_racks: *const u32,
    pub subscription_count: u32,
    pub member_subscription: *const u32,
    pub subscription_first: *const u32,
    pub subscription_topics: *const u32,
    pub current_owner: *const u32,
    pub rack_count: u32,
    pub racks: *const Str,
    pub partition_rack_first: *const u32,
    pub partition_racks: *const u32,
    pub group_id: Str,
    pub client_ids: *const Str,
    pub client_hosts: *const Str,
    pub loads: *const Load,
    pub now_ms: i64,
    pub joined_ms: *const i64,
    pub tag_first: *const u32,
    pub tag_keys: *const Str,
    pub tag_values: *const Str,
    pub user_data_first: *const u32,
    pub user_data: *const u8,
    pub leader_racks: *const u32,
    pub progress: *const RawProgress,
    pub memo: Bytes,
}

#[repr(C)]
pub struct PartitionSink {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub assign: SinkFunction,
}

#[repr(C)]
pub struct MemberPartitions {
    pub first: *const u32,
    pub partitions: *const u32,
}

#[repr(C)]
pub struct ShareView {
    pub struct_size: u32,
    pub group: *const PartitionView,
    pub assignable: *const u8,
    pub current: MemberPartitions,
}

#[repr(C)]
pub struct MemberTasks {
    pub first: *const u32,
    pub tasks: *const u32,
}

#[repr(C)]
pub struct MemberOffsets {
    pub first: *const u32,
    pub tasks: *const u32,
    pub offsets: *const i64,
}

#[repr(C)]
pub struct TaskView {
    pub struct_size: u32,
    pub subtopology_count: u32,
    pub subtopology_ids: *const Str,
    pub task_first: *const u32,
    pub stateful: *const u8,
    pub member_count: u32,
    pub member_ids: *const Str,
    pub instance_ids: *const Str,
    pub member_racks: *const u32,
    pub member_processes: *const u32,
    pub rack_count: u32,
    pub racks: *const Str,
    pub process_count: u32,
    pub process_ids: *const Str,
    pub tag_key_count: u32,
    pub tag_keys: *const Str,
    pub tag_value_count: u32,
    pub tag_values: *const Str,
    pub member_tag_first: *const u32,
    pub member_tag_keys: *const u32,
    pub member_tag_values: *const u32,
    pub topology_count: u32,
    pub member_topology: *const u32,
    pub topology_runs: *const u8,
    pub active: MemberTasks,
    pub standby: MemberTasks,
    pub warmup: MemberTasks,
    pub task_offsets: MemberOffsets,
    pub task_end_offsets: MemberOffsets,
    pub num_standby_replicas: u32,
    pub num_warmup_replicas: u32,
    pub acceptable_recovery_lag: i64,
    pub rack_aware_tag_count: u32,
    pub rack_aware_tags: *const u32,
    pub group_id: Str,
    pub client_ids: *const Str,
    pub client_hosts: *const Str,
    pub loads: *const Load,
    pub source_first: *const u32,
    pub source_topics: *const Str,
    pub now_ms: i64,
    pub joined_ms: *const i64,
    pub progress: *const RawProgress,
    pub memo: Bytes,
}

#[repr(C)]
pub struct TaskSink {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub active: SinkFunction,
    pub standby: SinkFunction,
    pub warmup: SinkFunction,
}

#[repr(C)]
pub struct Selection {
    pub members: Bytes,
    pub units: Bytes,
}

pub type AssignPart<Sink> =
    unsafe extern "C" fn(*mut c_void, Str, *const Selection, *const Sink, *const ErrorSink) -> i32;

#[repr(C)]
pub struct BaseAssignor {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub assign_partitions: Option<AssignPart<PartitionSink>>,
    pub assign_tasks: Option<AssignPart<TaskSink>>,
}

#[repr(C)]
pub struct RunOutput {
    pub struct_size: u32,
    pub this: *mut c_void,
    pub remember: Option<unsafe extern "C" fn(*mut c_void, Bytes)>,
    pub explain: Option<unsafe extern "C" fn(*mut c_void, u32, Str)>,
}
