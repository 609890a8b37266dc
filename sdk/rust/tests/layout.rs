//! Has a C compiler compare the module `abi` with the headers: sizes, offsets, types and constants.

use muster_sdk::abi::*;
use std::ffi::{c_char, c_void};
use std::io::Write;
use std::mem::offset_of;
use std::process::{Command, Stdio};

/// How C spells a type.
trait CType {
    fn name() -> String;
}

macro_rules! names {
    ($($rust:ty => $c:expr),*) => {
        $(impl CType for $rust {
            fn name() -> String {
                $c.into()
            }
        })*
    };
}

names!(() => "void", c_void => "void", i8 => "int8_t", u8 => "uint8_t", i16 => "int16_t");
names!(i32 => "int32_t", u32 => "uint32_t", i64 => "int64_t", usize => "size_t", f64 => "double");
names!([u8; 16] => "__typeof__(uint8_t[16])");

impl<T: CType> CType for *const T {
    fn name() -> String {
        format!("__typeof__({} const*)", T::name())
    }
}

impl<T: CType> CType for *mut T {
    fn name() -> String {
        format!("__typeof__({}*)", T::name())
    }
}

/// Only function pointers are optional.
impl<T: CType> CType for Option<T> {
    fn name() -> String {
        T::name()
    }
}

macro_rules! function {
    ($($argument:ident)*) => {
        impl<R: CType, $($argument: CType),*> CType for unsafe extern "C" fn($($argument),*) -> R {
            fn name() -> String {
                format!("__typeof__({} (*)({}))", R::name(), [$($argument::name()),*].join(", "))
            }
        }
    };
}

function!(A);
function!(A B);
function!(A B C);
function!(A B C D);
function!(A B C D E);

fn type_of<S, T: CType>(_field: fn(S) -> T) -> String {
    T::name()
}

/// Names each struct, and defines `layouts`. The pattern does not compile if a field is missing.
macro_rules! structs {
    ($($rust:ident $c:literal: $($field:ident)*;)*) => {
        names!($($rust => $c),*);

        fn layouts() -> Vec<String> {
            let mut facts = Vec::new();
            $(
                let _ = |$rust { $($field: _),* }: $rust| ();
                facts.push(format!("sizeof({}) == {}", $c, size_of::<$rust>()));
                facts.push(format!("_Alignof({}) == {}", $c, align_of::<$rust>()));
                $(
                    let field = stringify!($field).trim_start_matches("r#").replace("this", "self");
                    facts.push(format!("offsetof({}, {field}) == {}", $c, offset_of!($rust, $field)));
                    let (c, rust) = (format!("__typeof__((({}*)0)->{field})", $c), type_of(|it: $rust| it.$field));
                    // Rust has no `char`: `c_char` is one of its integer types.
                    let text = rust.replace(&format!("({}", c_char::name()), "(char");
                    facts.push(format!("SAME({c}, {rust}) || SAME({c}, {text})"));
                )*
            )*
            facts
        }
    };
}

type ConsumerTable = Table<PartitionView, PartitionSink>;
type ShareTable = Table<ShareView, PartitionSink>;
type StreamsTable = Table<TaskView, TaskSink>;

structs! {
    Str "muster_str": data size;
    Bytes "muster_bytes": data size;
    Uuid "muster_uuid": bytes;
    Load "muster_load": committed_offset end_offset produce_rate;
    RawProgress "muster_progress": age_ms advanced_ms commit_rate flags reserved;
    ErrorSink "muster_error_sink": struct_size this error;
    Host "muster_host": struct_size abi_major abi_minor version this get_service;
    Log "muster_log_v1": struct_size this write enabled;
    DeclaredOption "muster_option": name r#type scope config_type flags default_value min max
        one_of default_of min_of max_of above names doc since;
    Options "muster_options": struct_size this find boolean int64 float64 string list;
    Feature "muster_feature": name min max default_level;
    Export "muster_export": interface_id name table options option_count features feature_count;
    Plugin "muster_plugin": struct_size abi_major abi_minor export_count id version license
        exports;
    ConsumerTable "muster_partition_assignor_v1": struct_size create destroy assign flags
        validate_options;
    ShareTable "muster_share_assignor_v1": struct_size create destroy assign flags
        validate_options;
    StreamsTable "muster_task_assignor_v1": struct_size create destroy assign flags
        validate_options;
    PartitionView "muster_partition_assignor_view": struct_size topic_count topic_names
        topic_ids topic_first member_count member_ids instance_ids instance_rank member_racks
        subscription_count member_subscription subscription_first subscription_topics
        current_owner rack_count racks partition_rack_first partition_racks group_id client_ids
        client_hosts loads now_ms joined_ms tag_first tag_keys tag_values user_data_first user_data
        leader_racks progress memo;
    PartitionSink "muster_partition_sink": struct_size this assign;
    MemberPartitions "muster_member_partitions": first partitions;
    ShareView "muster_share_assignor_view": struct_size group assignable current;
    MemberTasks "muster_member_tasks": first tasks;
    MemberOffsets "muster_member_offsets": first tasks offsets;
    TaskView "muster_task_assignor_view": struct_size subtopology_count subtopology_ids
        task_first stateful member_count member_ids instance_ids member_racks member_processes
        rack_count racks process_count process_ids tag_key_count tag_keys tag_value_count
        tag_values member_tag_first member_tag_keys member_tag_values topology_count
        member_topology topology_runs active standby warmup task_offsets task_end_offsets
        num_standby_replicas num_warmup_replicas acceptable_recovery_lag rack_aware_tag_count
        rack_aware_tags group_id client_ids client_hosts loads source_first source_topics
        now_ms joined_ms progress memo;
    TaskSink "muster_task_sink": struct_size this active standby warmup;
    Selection "muster_selection": members units;
    BaseAssignor "muster_base_assignor_v1": struct_size this assign_partitions assign_tasks;
    RunOutput "muster_run_output_v1": struct_size this remember explain;
}

/// Returns the compiler's messages if a fact does not hold.
fn compile(facts: &[String]) -> Result<(), String> {
    let mut source = String::from("#define SAME __builtin_types_compatible_p\n");
    for header in ["plugin", "base_assignor", "run_output", "share_assignor", "task_assignor"] {
        source += &format!("#include <muster/abi/{header}.h>\n");
    }
    for fact in facts {
        source += &format!("_Static_assert({fact}, {fact:?});\n");
    }
    let mut compiler = Command::new(std::env::var_os("CC").unwrap_or("cc".into()))
        .args(["-std=gnu11", "-fsyntax-only", "-xc", "-", "-I"])
        .arg(concat!(env!("CARGO_MANIFEST_DIR"), "/../include"))
        .stdin(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("cannot run the C compiler");
    compiler.stdin.take().unwrap().write_all(source.as_bytes()).unwrap();
    let output = compiler.wait_with_output().unwrap();
    if output.status.success() {
        Ok(())
    } else {
        Err(String::from_utf8_lossy(&output.stderr).into())
    }
}

#[test]
fn structs_match_the_headers() {
    compile(&layouts()).unwrap_or_else(|messages| panic!("{messages}"));
}

#[test]
fn constants_match_the_headers() {
    macro_rules! facts {
        ($format:literal: $($name:ident)*) => { [$(format!($format, stringify!($name), $name)),*] };
    }
    let numbers = facts!("MUSTER_{} == {}": ABI_MAJOR ABI_MINOR NONE OK INVALID_ARGUMENT INTERNAL
        OPTION_BOOL OPTION_INT64 OPTION_FLOAT64 OPTION_STRING OPTION_LIST OPTION_HOST OPTION_GROUP
        OPTION_INTERNAL OPTION_DISTINCT LOG_DEBUG LOG_INFO LOG_WARN LOG_ERROR ASSIGNOR_WANTS_LOADS
        ASSIGNOR_LEAVES_UNASSIGNED ASSIGNOR_PERIODIC OPTION_SECRET ASSIGNOR_WANTS_PROGRESS
        PROGRESS_PAUSED PROGRESS_AGE_AT_LEAST MEMO_MAX REASONS_MAX REASON_SIZE_MAX ABI_OLDEST_MINOR);
    let strings = facts!("__builtin_strcmp(MUSTER_{}, {:?}) == 0": SERVICE_LOG SERVICE_BASE_ASSIGNOR
        SERVICE_RUN_OUTPUT IFACE_PARTITION_ASSIGNOR IFACE_SHARE_ASSIGNOR IFACE_TASK_ASSIGNOR);
    compile(&[&numbers[..], &strings].concat()).unwrap_or_else(|messages| panic!("{messages}"));
}

#[test]
fn a_wrong_type_is_noticed() {
    let fact = format!(
        "SAME(muster_plugin_entry_fn, {})",
        <unsafe extern "C" fn(i32) -> *const Plugin>::name()
    );
    assert!(compile(std::slice::from_ref(&fact)).unwrap_err().contains("assertion failed"));
    assert_eq!(compile(&[fact.replace("(int32_t)", "(uint32_t)")]), Ok(()));
}
