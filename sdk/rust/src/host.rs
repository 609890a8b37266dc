//! What the host offers an assignor during a call: option values, the log, base assignors, and
//! a place for its memo and reasons.

use crate::abi::{self, Str};
use crate::arrays::read_sized;
use crate::{Declaration, Error, Opt, OptionValue, Result};
use std::borrow::Cow;
use std::fmt::Display;

/// The severity of a log message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(i32)]
pub enum Level {
    /// Hidden by default.
    Debug = abi::LOG_DEBUG,
    /// Normal operation.
    Info = abi::LOG_INFO,
    /// Something that an operator should look at.
    Warn = abi::LOG_WARN,
    /// A failure.
    Error = abi::LOG_ERROR,
}

/// The host's tables, which stay valid from `create` to `destroy`.
pub(crate) struct Services {
    log: abi::Log,
    base: abi::BaseAssignor,
    output: abi::RunOutput,
    options: abi::Options,
    handles: Vec<(Declaration, i32)>,
}

impl Services {
    /// # Safety
    /// The tables are those that `create` received, and the result is dropped by `destroy`.
    pub unsafe fn new(
        host: *const abi::Host,
        options: *const abi::Options,
        declared: &[Declaration],
    ) -> Result<Self> {
        // SAFETY: The tables are valid, and each service is of the type for its id, or null.
        let (log, base, output, options) = unsafe {
            let host = read_sized(host);
            let ids = [abi::SERVICE_LOG, abi::SERVICE_BASE_ASSIGNOR, abi::SERVICE_RUN_OUTPUT];
            let [log, base, output] = ids.map(|id| {
                let id = Str::of(id.to_bytes());
                host.get_service.map_or(std::ptr::null(), |get| get(host.this, id))
            });
            let base = read_sized(base.cast::<abi::BaseAssignor>());
            let output = read_sized(output.cast::<abi::RunOutput>());
            (read_sized(log.cast::<abi::Log>()), base, output, read_sized(options))
        };
        let mut handles: Vec<(Declaration, i32)> = Vec::new();
        for option in declared {
            let name = option.name();
            if handles.iter().any(|(other, _)| other.name() == name) {
                return Err(Error::new(format!("option {name:?} is in OPTIONS twice")));
            }
            // SAFETY: The table is valid.
            let found =
                options.find.map(|find| unsafe { find(options.this, Str::of(name.to_bytes())) });
            match found {
                Some(handle @ 0..) => handles.push((*option, handle)),
                _ => return Err(Error::new(format!("the host does not know option {name:?}"))),
            }
        }
        Ok(Self { log, base, output, options, handles })
    }

    pub fn for_group<'a>(&'a self, group: &'a [u8]) -> Host<'a> {
        Host { services: self, group }
    }
}

/// The host as one call sees it. It cannot outlive the call or leave its thread.
///
/// ```compile_fail,E0277
/// fn read_elsewhere(host: &muster_sdk::Host) {
///     std::thread::scope(|scope| drop(scope.spawn(|| host.group_id().len())));
/// }
/// ```
pub struct Host<'a> {
    services: &'a Services,
    group: &'a [u8],
}

impl Host<'_> {
    /// Its functions are `None` if the host lacks the service.
    pub(crate) fn base_assignor(&self) -> &abi::BaseAssignor {
        &self.services.base
    }

    /// Returns the id of the call's group, for messages. It is empty in `new`, and while the
    /// host-wide values are validated.
    pub fn group_id(&self) -> Cow<'_, str> {
        String::from_utf8_lossy(self.group)
    }

    /// Returns the value of an option. A group config has the value for the call's group.
    ///
    /// # Panics
    /// If the option is not in [`Assignor::OPTIONS`](crate::Assignor::OPTIONS).
    #[track_caller]
    pub fn option<T: OptionValue>(&self, option: &Opt<T>) -> T {
        let name = option.declaration().name();
        let mut handles = self.services.handles.iter();
        let Some((declared, handle)) =
            handles.find(|(it, _)| it.name() == name && it.0.r#type == T::TYPE)
        else {
            panic!("option {name:?} is not declared with this type; add it to OPTIONS");
        };
        let group = if declared.0.scope == abi::OPTION_GROUP { self.group } else { b"" };
        // SAFETY: A `Host` exists only during a callback, and the type was just compared.
        let value = unsafe { T::read(&self.services.options, *handle, Str::of(group)) };
        value.expect("the host cannot read options of this type")
    }

    /// Sets the `memo` in the view of the group's next run, which is otherwise empty. More than
    /// 4 MiB fail this run. It does nothing outside `assign`.
    pub fn remember(&self, memo: &[u8]) {
        let output = &self.services.output;
        if let Some(remember) = output.remember {
            // SAFETY: The table is valid during the callback, and the host copies the memo.
            unsafe { remember(output.this, abi::Bytes::of(memo)) }
        }
    }

    /// Tells the operator why a partition or task of the view moves. Its first reason counts. It
    /// does nothing outside `assign`.
    pub fn explain(&self, unit: usize, reason: impl Display) {
        let output = &self.services.output;
        if let (Some(explain), Ok(unit)) = (output.explain, u32::try_from(unit)) {
            // SAFETY: The table is valid during the callback, and the host copies the reason.
            unsafe { explain(output.this, unit, Str::of(&reason.to_string())) }
        }
    }

    /// Writes to the host's log. The message is formatted only if the level is enabled, so prefer
    /// `format_args!` to `format!`.
    pub fn log(&self, level: Level, message: impl Display) {
        let log = &self.services.log;
        let Some(write) = log.write else { return };
        // SAFETY: The table is valid during the callback, and the host copies the message.
        unsafe {
            if log.enabled.is_none_or(|enabled| enabled(log.this, level as i32) != 0) {
                write(log.this, level as i32, Str::of(&message.to_string()));
            }
        }
    }
}
