//! Typed options: how an assignor declares them, and how each type is read from the host.

use crate::abi::{self, Str};
use crate::arrays::Texts;
use std::ffi::CStr;
use std::marker::PhantomData;
use std::ptr::null;

/// An option with values of type `T`.
///
/// Defaults and limits are text, as in a config file. The host checks them when it loads the
/// plugin, and refuses values that break them. List the option in
/// [`Assignor::OPTIONS`](crate::Assignor::OPTIONS) and read it with
/// [`Host::option`](crate::Host::option).
///
/// ```
/// # use muster_sdk::Opt;
/// const LIMIT: Opt<i64> = Opt::new(c"consumer.assignor.capped.limit", c"8")
///     .min(c"1")
///     .per_group()
///     .doc(c"The most partitions that a member gets.");
/// ```
pub struct Opt<T>(abi::DeclaredOption, PhantomData<T>);

/// An option of any type, from [`Opt::declaration`].
// Invariant, as for `Opt`: `name` is a static C string, and so is each other pointer unless null.
#[repr(transparent)]
#[derive(Clone, Copy)]
pub struct Declaration(pub(crate) abi::DeclaredOption);

impl Declaration {
    pub(crate) fn name(&self) -> &'static CStr {
        // SAFETY: See the invariant.
        unsafe { CStr::from_ptr(self.0.name) }
    }
}

impl<T: OptionValue> Opt<T> {
    /// Declares an option with one value for the host, which a config file or `--set` provides.
    /// The default of a list is comma-separated.
    pub const fn new(name: &'static CStr, default: &'static CStr) -> Self {
        let option = abi::DeclaredOption {
            name: name.as_ptr(),
            r#type: T::TYPE,
            scope: abi::OPTION_HOST,
            config_type: T::CONFIG_TYPE,
            flags: 0,
            default_value: default.as_ptr(),
            min: null(),
            max: null(),
            one_of: null(),
            default_of: null(),
            min_of: null(),
            max_of: null(),
            above: null(),
            names: null(),
            doc: null(),
            since: null(),
        };
        Self(option, PhantomData)
    }

    /// Declares a group config that defaults to the value of the host option `default`, and has
    /// the same limits. Both must be listed in `OPTIONS`.
    pub const fn overriding(name: &'static CStr, default: &Self) -> Self {
        let mut option = default.0;
        option.name = name.as_ptr();
        option.default_value = null();
        option.default_of = default.0.name;
        Self(option, PhantomData).per_group()
    }

    /// Makes this a group config, which `muster group config` or IncrementalAlterConfigs sets.
    pub const fn per_group(mut self) -> Self {
        self.0.scope = abi::OPTION_GROUP;
        self
    }

    /// Sets the least value of a number.
    pub const fn min(mut self, min: &'static CStr) -> Self {
        self.0.min = min.as_ptr();
        self
    }

    /// Sets the greatest value of a number.
    pub const fn max(mut self, max: &'static CStr) -> Self {
        self.0.max = max.as_ptr();
        self
    }

    /// Limits a string, or the items of a list, to comma-separated values. Case is ignored.
    pub const fn one_of(mut self, values: &'static CStr) -> Self {
        self.0.one_of = values.as_ptr();
        self
    }

    /// Refuses a list that has an item twice.
    pub const fn distinct(mut self) -> Self {
        self.0.flags |= abi::OPTION_DISTINCT;
        self
    }

    /// Hides the option from DescribeConfigs and `muster plugin options`.
    pub const fn internal(mut self) -> Self {
        self.0.flags |= abi::OPTION_INTERNAL;
        self
    }

    /// Keeps the value out of the host's outputs and logs.
    pub const fn secret(mut self) -> Self {
        self.0.flags |= abi::OPTION_SECRET;
        self
    }

    /// Sets a one-line description.
    pub const fn doc(mut self, line: &'static CStr) -> Self {
        self.0.doc = line.as_ptr();
        self
    }

    /// Names the plugin version that added the option.
    pub const fn since(mut self, version: &'static CStr) -> Self {
        self.0.since = version.as_ptr();
        self
    }

    /// Returns the entry for [`Assignor::OPTIONS`](crate::Assignor::OPTIONS).
    pub const fn declaration(&self) -> Declaration {
        Declaration(self.0)
    }
}

/// The types of options: `bool`, `i64`, `f64`, `String` and `Vec<String>`.
pub trait OptionValue: sealed::Read {}

mod sealed {
    use crate::abi;

    pub trait Read: Sized {
        const TYPE: i32;
        /// The type code of DescribeConfigs.
        const CONFIG_TYPE: i32;

        /// Returns `None` if the table lacks the function.
        ///
        /// # Safety
        /// A callback is running, and `handle` is the table's handle of an option of this type.
        unsafe fn read(table: &abi::Options, handle: i32, group: abi::Str) -> Option<Self>;
    }
}

macro_rules! option_value {
    ($rust:ty, $code:ident, $config_type:literal, |$table:ident, $handle:ident, $group:ident| $read:expr) => {
        impl OptionValue for $rust {}
        impl sealed::Read for $rust {
            const TYPE: i32 = abi::$code;
            const CONFIG_TYPE: i32 = $config_type;

            unsafe fn read($table: &abi::Options, $handle: i32, $group: Str) -> Option<Self> {
                // SAFETY: The handle fits the function, and strings are copied during the callback.
                Some(unsafe { $read })
            }
        }
    };
}

option_value!(bool, OPTION_BOOL, 1, |table, at, group| table.boolean?(table.this, at, group) != 0);
option_value!(i64, OPTION_INT64, 5, |table, at, group| table.int64?(table.this, at, group));
option_value!(f64, OPTION_FLOAT64, 6, |table, at, group| table.float64?(table.this, at, group));
option_value!(String, OPTION_STRING, 2, |table, at, group| {
    table.string?(table.this, at, group).text().into_owned()
});
option_value!(Vec<String>, OPTION_LIST, 7, |table, at, group| {
    let mut items = null();
    let count = table.list?(table.this, at, group, &mut items);
    let items = Texts::new(items, count as usize);
    (0..items.len()).map(|item| items.at(item).into_owned()).collect()
});
