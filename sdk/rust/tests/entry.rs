//! Calls the exported entry point as a host does.

use muster_sdk::{Assignor, Error, Host, Level, Result, Selection, abi};
use muster_sdk::{PartitionAssignor, PartitionSink, PartitionView, ShareAssignor, ShareView};
use muster_sdk::{TaskAssignor, TaskSink, TaskView};
use std::ffi::{CStr, c_void};
use std::mem::{offset_of, zeroed};
use std::ptr::{self, null};

muster_sdk::export! {
    id: "org.example.three",
    consumer "one" => Reporter<false>,
    share "two" => Reporter<true>,
    streams "three" => Reporter<false>,
}

mod exported {
    unsafe extern "C" {
        pub safe fn muster_plugin_entry(major: u32) -> *const muster_sdk::abi::Plugin;
    }
}

/// Reports what it sees as its error.
struct Reporter<const FLAGS: bool>;

impl<const FLAGS: bool> Assignor for Reporter<FLAGS> {
    const WANTS_LOADS: bool = FLAGS;
    const LEAVES_UNASSIGNED: bool = FLAGS;
    const PERIODIC: bool = FLAGS;

    fn new(host: &Host) -> Result<Self> {
        host.log(Level::Info, "this host has no log");
        Ok(Self)
    }
}

impl PartitionAssignor for Reporter<false> {
    fn assign(&self, host: &Host, view: &PartitionView, _: &mut PartitionSink) -> Result {
        let (group, member) = (host.group_id(), view.member(0));
        if member.id == "base" {
            view.assign_with(host, "uniform", &Selection::all())?;
        }
        assert_eq!((member.joined_ms, member.tag("zone"), member.user_data), (0, None, &[][..]));
        host.remember(b"this host keeps no memo");
        host.explain(0, "and no reason");
        assert_eq!(view.memo(), b"");
        Err(Error::new(format!("'{group}' {} {:?}", member.id, member.client_id)))
    }
}

impl ShareAssignor for Reporter<true> {
    fn assign(&self, _: &Host, _: &ShareView, _: &mut PartitionSink) -> Result {
        Ok(())
    }
}

impl TaskAssignor for Reporter<false> {
    fn assign(&self, _: &Host, _: &TaskView, _: &mut TaskSink) -> Result {
        Ok(())
    }
}

type ConsumerTable = abi::Table<abi::PartitionView, abi::PartitionSink>;

#[test]
fn the_descriptor_lists_every_assignor() {
    assert!(exported::muster_plugin_entry(abi::ABI_MAJOR + 1).is_null());
    // SAFETY: The descriptor is static, and the tables of all kinds have the same layout.
    unsafe {
        let plugin = &*exported::muster_plugin_entry(abi::ABI_MAJOR);
        let text = |text| CStr::from_ptr(text);
        assert_eq!(text(plugin.id), c"org.example.three");
        assert_eq!(text(plugin.version).to_str(), Ok(env!("CARGO_PKG_VERSION")));
        assert_eq!(text(plugin.license), c"Apache-2.0");
        assert_eq!(plugin.abi_minor, 11);
        let exports = std::slice::from_raw_parts(plugin.exports, plugin.export_count as usize);
        let flags = |it: &abi::Export| (*it.table.cast::<ConsumerTable>()).flags;
        let listed = exports.iter().map(|it| (text(it.interface_id), text(it.name), flags(it)));
        let expected = [
            (abi::IFACE_PARTITION_ASSIGNOR, c"one", 0),
            (abi::IFACE_SHARE_ASSIGNOR, c"two", 7),
            (abi::IFACE_TASK_ASSIGNOR, c"three", 0),
        ];
        assert_eq!(listed.collect::<Vec<_>>(), expected);
    }
}

/// Runs the consumer assignor on a view of `size` bytes that has one member.
fn report(size: usize, member_id: &[u8]) -> String {
    unsafe extern "C" fn keep(this: *mut c_void, text: abi::Str) {
        // SAFETY: `this` is `message` below, and `text` is valid during the call.
        unsafe {
            *this.cast::<Vec<u8>>() = std::slice::from_raw_parts(text.data.cast(), text.size).into()
        }
    }
    let text = |text: &[u8]| abi::Str { data: text.as_ptr().cast(), size: text.len() };
    let (member_id, client_id, mut message) = (text(member_id), text(b"client"), Vec::<u8>::new());
    let error = abi::ErrorSink {
        struct_size: size_of::<abi::ErrorSink>() as u32,
        this: ptr::from_mut(&mut message).cast(),
        error: Some(keep),
    };
    // SAFETY: The assignor reads only the arrays that are set here, and uses no host table.
    unsafe {
        let view = abi::PartitionView {
            struct_size: size as u32,
            member_count: 1,
            member_ids: &member_id,
            group_id: text(b"group"),
            client_ids: &client_id,
            ..zeroed()
        };
        let table = &*(*(*exported::muster_plugin_entry(0)).exports).table.cast::<ConsumerTable>();
        let instance = (table.create)(null(), null(), &error);
        assert_eq!((table.assign)(instance, &view, null(), &error), abi::INTERNAL);
        (table.destroy)(instance);
    }
    String::from_utf8(message).unwrap()
}

#[test]
fn members_beyond_struct_size_are_not_read() {
    assert_eq!(report(size_of::<abi::PartitionView>(), b"m"), "'group' m Some(\"client\")");
    assert_eq!(report(offset_of!(abi::PartitionView, client_ids), b"m"), "'group' m None");
    assert_eq!(report(offset_of!(abi::PartitionView, group_id), b"m"), "'' m None");
}

#[test]
fn a_host_without_base_assignors_is_named() {
    assert!(report(size_of::<abi::PartitionView>(), b"base").contains("no base assignors"));
}

#[test]
fn invalid_utf8_is_replaced() {
    assert_eq!(report(offset_of!(abi::PartitionView, group_id), b"m\xff"), "'' m\u{fffd} None");
}
