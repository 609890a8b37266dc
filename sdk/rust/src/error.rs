//! The crate's error type, and the guard that keeps errors and panics from crossing the ABI.

use crate::abi::{self, Str};
use crate::arrays::read_sized;
use std::cell::{Cell, RefCell};
use std::panic::{self, AssertUnwindSafe};
use std::sync::Once;
use std::{env, fmt, mem, thread};

/// The result of an assignor's function.
pub type Result<T = (), E = Error> = std::result::Result<T, E>;

/// Why a call failed. The host shows the message to the operator.
///
/// The `?` operator converts any [`std::error::Error`], which is why this type is not one itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Error(String);

impl Error {
    /// Makes an error from one sentence without a full stop.
    pub fn new(message: impl Into<String>) -> Self {
        Self(message.into())
    }

    /// Returns the message.
    pub fn message(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for Error {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.write_str(&self.0)
    }
}

impl<E: std::error::Error> From<E> for Error {
    fn from(error: E) -> Self {
        Self(error.to_string())
    }
}

thread_local! {
    static CATCHING: Cell<bool> = const { Cell::new(false) };
    static LOCATION: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Only a panic hook learns where a panic happened. A `cdylib` has its own copy of the standard
/// library, so this hook affects no other plugin. It keeps the default report out of the host's
/// log, unless RUST_BACKTRACE asks for it.
fn install_hook() {
    let previous = panic::take_hook();
    let backtrace = env::var_os("RUST_BACKTRACE").is_some_and(|value| value != "0");
    panic::set_hook(Box::new(move |info| {
        let caught = CATCHING.get();
        if caught {
            let _ = LOCATION.try_with(|at| at.replace(info.location().map(ToString::to_string)));
        }
        if backtrace || !caught {
            previous(info);
        }
    }));
}

/// Runs `body` and turns a panic into an error.
pub(crate) fn catch<T>(body: impl FnOnce() -> T) -> Result<T> {
    static HOOK: Once = Once::new();
    if !thread::panicking() {
        HOOK.call_once(install_hook);
    }
    let outer = CATCHING.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(body)).map_err(|payload| {
        let at = LOCATION.try_with(RefCell::take).ok().flatten();
        let at = at.map(|at| format!(" at {at}")).unwrap_or_default();
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let text = text.or(payload.downcast_ref::<&str>().copied()).unwrap_or("no message");
        let error = Error(format!("panicked{at}: {text}"));
        // The payload's destructor may panic too.
        panic::catch_unwind(AssertUnwindSafe(|| drop(payload))).unwrap_or_else(mem::forget);
        error
    });
    CATCHING.set(outer);
    result
}

/// Runs a callback's `body` and returns its code: `failure` for an error, and INTERNAL for a panic.
///
/// # Safety
/// `sink` is null or the error sink of the running callback.
pub(crate) unsafe fn guard(
    sink: *const abi::ErrorSink,
    failure: i32,
    body: impl FnOnce() -> Result,
) -> i32 {
    let (code, error) = match catch(body) {
        Ok(Ok(())) => return abi::OK,
        Ok(Err(error)) => (failure, error),
        Err(panic) => (abi::INTERNAL, panic),
    };
    // SAFETY: The sink is valid and copies the message.
    unsafe {
        let sink = read_sized(sink);
        if let Some(write) = sink.error {
            write(sink.this, Str::of(error.message()));
        }
    }
    code
}
