//! The C callbacks behind the traits, and the descriptor that the entry point returns.

use crate::abi::{self, Str};
use crate::error::{catch, guard};
use crate::host::Services;
use crate::{Assignor, Level, PartitionAssignor, PartitionSink, PartitionView};
use crate::{ShareAssignor, ShareView, TaskAssignor, TaskSink, TaskView};
use std::ffi::{CStr, c_char, c_void};
use std::ptr;

/// Defines the plugin's entry point. Use it once in a `cdylib` crate.
///
/// `id` is the plugin's permanent id in reverse DNS form. Each further line has a group type
/// (`consumer`, `share` or `streams`), the name by which configurations select the assignor, and
/// its type. The version and licence are those of Cargo.toml. Without a `license` there, the plugin
/// declares `NOASSERTION`. The [crate's documentation](crate) has an example.
#[macro_export]
macro_rules! export {
    (id: $id:literal, $($kind:ident $name:literal => $assignor:ty),+ $(,)?) => {
        const _: () = {
            static MUSTER_DESCRIPTOR: $crate::Descriptor = $crate::Descriptor::new(
                ::core::concat!($id, "\0"),
                ::core::concat!(::core::env!("CARGO_PKG_VERSION"), "\0"),
                ::core::concat!(::core::env!("CARGO_PKG_LICENSE"), "\0"),
                &[$($crate::Export::$kind::<$assignor>(::core::concat!($name, "\0"))),+],
            );

            #[unsafe(no_mangle)]
            extern "C" fn muster_plugin_entry(host_abi_major: u32) -> *const $crate::abi::Plugin {
                MUSTER_DESCRIPTOR.entry(host_abi_major)
            }
        };
    };
}

/// What `self` points to in each callback.
struct Instance<A> {
    services: Services,
    assignor: A,
}

unsafe extern "C" fn create<A: Assignor>(
    host: *const abi::Host,
    options: *const abi::Options,
    error: *const abi::ErrorSink,
) -> *mut c_void {
    let mut instance = ptr::null_mut();
    // SAFETY: The host passes valid tables, which outlive the instance.
    unsafe {
        guard(error, abi::INTERNAL, || {
            let services = Services::new(host, options, A::OPTIONS)?;
            let assignor = A::new(&services.for_group(b""))?;
            instance = Box::into_raw(Box::new(Instance { services, assignor }));
            Ok(())
        });
    }
    instance.cast()
}

unsafe extern "C" fn destroy<A: Assignor>(this: *mut c_void) {
    // SAFETY: `this` is from `create::<A>`, and no other callback uses it any more.
    let Instance { services, assignor } = *unsafe { Box::from_raw(this.cast::<Instance<A>>()) };
    if let Err(panic) = catch(|| drop(assignor)) {
        services
            .for_group(b"")
            .log(Level::Error, format_args!("the assignor's destructor {panic}"));
    }
}

unsafe extern "C" fn validate_options<A: Assignor>(
    this: *mut c_void,
    group: Str,
    error: *const abi::ErrorSink,
) -> i32 {
    // SAFETY: `this` is from `create::<A>`, and the arguments are valid until this returns.
    unsafe {
        let Instance { services, assignor } = &*this.cast::<Instance<A>>();
        guard(error, abi::INVALID_ARGUMENT, || {
            assignor.validate_options(&services.for_group(group.bytes()))
        })
    }
}

const fn flags<A: Assignor>() -> u32 {
    (if A::WANTS_LOADS { abi::ASSIGNOR_WANTS_LOADS } else { 0 })
        | (if A::WANTS_PROGRESS { abi::ASSIGNOR_WANTS_PROGRESS } else { 0 })
        | (if A::LEAVES_UNASSIGNED { abi::ASSIGNOR_LEAVES_UNASSIGNED } else { 0 })
        | (if A::PERIODIC { abi::ASSIGNOR_PERIODIC } else { 0 })
}

const fn c_string(text: &'static str) -> *const c_char {
    match CStr::from_bytes_with_nul(text.as_bytes()) {
        Ok(text) => text.as_ptr(),
        Err(_) => panic!("an id or name must not contain a NUL character"),
    }
}

/// One assignor of a plugin. Only [`export!`] should name this type.
#[repr(transparent)]
pub struct Export(abi::Export);

/// Defines `$table`, which returns the C table of an assignor, and `Export::$kind`.
macro_rules! kind {
    ($kind:ident, $table:ident, $interface:ident, $trait:ident, $view:ident, $sink:ident) => {
        pub(crate) const fn $table<A: $trait>() -> &'static abi::Table<abi::$view, abi::$sink> {
            unsafe extern "C" fn assign<A: $trait>(
                this: *mut c_void,
                view: *const abi::$view,
                out: *const abi::$sink,
                error: *const abi::ErrorSink,
            ) -> i32 {
                // SAFETY: `this` is from `create::<A>`, and the arguments are valid until this
                // returns. The trait's signature keeps the assignor from holding on to them.
                unsafe {
                    let Instance { services, assignor } = &*this.cast::<Instance<A>>();
                    guard(error, abi::INTERNAL, || {
                        let view = $view::new(view);
                        let host = services.for_group(view.group_id);
                        assignor.assign(&host, &view, &mut $sink::new(out))
                    })
                }
            }

            &const {
                abi::Table {
                    struct_size: size_of::<abi::Table<abi::$view, abi::$sink>>() as u32,
                    create: create::<A>,
                    destroy: destroy::<A>,
                    assign: assign::<A>,
                    flags: flags::<A>(),
                    validate_options: validate_options::<A>,
                }
            }
        }

        impl Export {
            /// `name` ends with a NUL character.
            pub const fn $kind<A: $trait>(name: &'static str) -> Self {
                Self(abi::Export {
                    interface_id: abi::$interface.as_ptr(),
                    name: c_string(name),
                    table: ptr::from_ref($table::<A>()).cast(),
                    options: A::OPTIONS.as_ptr().cast(),
                    option_count: A::OPTIONS.len() as u32,
                    features: ptr::null(),
                    feature_count: 0,
                })
            }
        }
    };
}

kind!(
    consumer,
    consumer_table,
    IFACE_PARTITION_ASSIGNOR,
    PartitionAssignor,
    PartitionView,
    PartitionSink
);
kind!(share, share_table, IFACE_SHARE_ASSIGNOR, ShareAssignor, ShareView, PartitionSink);
kind!(streams, streams_table, IFACE_TASK_ASSIGNOR, TaskAssignor, TaskView, TaskSink);

/// A plugin's descriptor. Only [`export!`] should name this type.
pub struct Descriptor(abi::Plugin);

// SAFETY: It points only to constant static data.
unsafe impl Sync for Descriptor {}

impl Descriptor {
    /// Each string ends with a NUL character.
    pub const fn new(
        id: &'static str,
        version: &'static str,
        license: &'static str,
        exports: &'static [Export],
    ) -> Self {
        Self(abi::Plugin {
            struct_size: size_of::<abi::Plugin>() as u32,
            abi_major: abi::ABI_MAJOR,
            abi_minor: abi::ABI_OLDEST_MINOR,
            export_count: exports.len() as u32,
            id: c_string(id),
            version: c_string(version),
            license: c_string(if license.len() > 1 { license } else { "NOASSERTION\0" }),
            exports: exports.as_ptr().cast(),
        })
    }

    /// Implements `muster_plugin_entry`.
    pub fn entry(&'static self, host_abi_major: u32) -> *const abi::Plugin {
        if host_abi_major == abi::ABI_MAJOR { &self.0 } else { ptr::null() }
    }
}
