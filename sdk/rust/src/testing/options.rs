//! The test host's options: parses text against the declarations and serves the C table.

use crate::abi::{self, Str};
use crate::{Declaration, Error, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{CStr, c_char, c_void};

#[derive(Default)]
struct Value {
    integer: i64,
    floating: f64,
    /// A list's items, or the one text of another type.
    texts: Vec<String>,
    items: Vec<Str>,
}

/// Each option's name, its value without a group, and its value for the test group.
pub(super) struct Values(Vec<(String, Value, Value)>);

/// `field` is a member of a [`Declaration`].
unsafe fn text(field: *const c_char) -> Option<String> {
    // SAFETY: A declaration holds only null and static C strings.
    (!field.is_null()).then(|| unsafe { CStr::from_ptr(field) }.to_string_lossy().into_owned())
}

fn split(list: &str) -> impl Iterator<Item = &str> {
    list.split(',').map(str::trim).filter(|item| !item.is_empty())
}

fn number<T: std::str::FromStr + PartialOrd>(
    text: &str,
    min: Option<String>,
    max: Option<String>,
) -> Result<T, String> {
    let value: T =
        text.parse().map_err(|_| format!("it is not an {}", std::any::type_name::<T>()))?;
    match (min, max) {
        (Some(min), _) if min.parse().is_ok_and(|min| value < min) => {
            Err(format!("it must be at least {min}"))
        }
        (_, Some(max)) if max.parse().is_ok_and(|max| value > max) => {
            Err(format!("it must be at most {max}"))
        }
        _ => Ok(value),
    }
}

fn parse(Declaration(option): &Declaration, given: &str) -> Result<Value, String> {
    // SAFETY: These are members of a declaration.
    let (min, max, one_of) = unsafe { (text(option.min), text(option.max), text(option.one_of)) };
    let given = given.trim();
    let mut value = Value { texts: vec![given.into()], ..Value::default() };
    match option.r#type {
        abi::OPTION_BOOL => {
            value.integer =
                given.to_lowercase().parse::<bool>().map_err(|_| "it is not true or false")?.into();
        }
        abi::OPTION_INT64 => value.integer = number(given, min, max)?,
        abi::OPTION_FLOAT64 => value.floating = number(given, min, max)?,
        abi::OPTION_LIST => value.texts = split(given).map(Into::into).collect(),
        _ => {}
    }
    if !value.floating.is_finite() {
        return Err("it is not finite".into());
    }
    if let (Some(legal), abi::OPTION_STRING | abi::OPTION_LIST) = (one_of, option.r#type) {
        for item in &mut value.texts {
            let word = split(&legal).find(|word| word.eq_ignore_ascii_case(item));
            *item = word.ok_or_else(|| format!("it must be one of {legal}"))?.into();
        }
    }
    if option.flags & abi::OPTION_DISTINCT != 0
        && BTreeSet::from_iter(&value.texts).len() < value.texts.len()
    {
        return Err("it has an item twice".into());
    }
    value.items = value.texts.iter().map(Str::of).collect();
    Ok(value)
}

impl Values {
    pub fn new(declared: &[Declaration], given: &BTreeMap<String, String>) -> Result<Self> {
        let find = |name: &String| {
            let found = declared.iter().find(|it| it.name().to_bytes() == name.as_bytes());
            found.ok_or_else(|| Error::new(format!("option '{name}' is not in OPTIONS")))
        };
        given.keys().try_for_each(|name| find(name).map(drop))?;
        let mut values = Vec::new();
        for option in declared {
            let name = option.name().to_string_lossy().into_owned();
            // SAFETY: These are members of declarations.
            let default = unsafe {
                match text(option.0.default_of) {
                    Some(other) => {
                        given.get(&other).cloned().or(text(find(&other)?.0.default_value))
                    }
                    None => text(option.0.default_value),
                }
            };
            let default = default.unwrap_or_default();
            let parsed = |text: &String| {
                parse(option, text)
                    .map_err(|why| Error::new(format!("option '{name}' cannot be '{text}': {why}")))
            };
            let own = given.get(&name).unwrap_or(&default);
            let (mut host_wide, for_group) = (parsed(&default)?, parsed(own)?);
            if option.0.scope == abi::OPTION_HOST {
                host_wide = parsed(own)?;
            }
            values.push((name, host_wide, for_group));
        }
        Ok(Self(values))
    }

    /// The table is valid while `self` is borrowed.
    pub fn table(&self) -> abi::Options {
        /// Defines a reader that returns `$result` for the option's `$value`.
        macro_rules! reader {
            (|$value:ident $(, $extra:ident: $type:ty)?| -> $returns:ty $result:block) => {{
                unsafe extern "C" fn read(this: *mut c_void, handle: i32, group: Str $(, $extra: $type)?) -> $returns {
                    // SAFETY: `this` is the borrowed `Values`.
                    let (_, host_wide, for_group) = &unsafe { &*this.cast::<Values>() }.0[handle as usize];
                    let $value = if group.size == 0 { host_wide } else { for_group };
                    $result
                }
                Some(read)
            }};
        }

        unsafe extern "C" fn find(this: *mut c_void, name: Str) -> i32 {
            // SAFETY: `this` is the borrowed `Values`, and `name` is valid during the call.
            let (values, name) = unsafe { (&*this.cast::<Values>(), name.text()) };
            values.0.iter().position(|it| it.0 == name).map_or(-1, |handle| handle as i32)
        }

        abi::Options {
            struct_size: size_of::<abi::Options>() as u32,
            this: std::ptr::from_ref(self).cast_mut().cast(),
            find: Some(find),
            boolean: reader!(|value| -> i32 { value.integer as i32 }),
            int64: reader!(|value| -> i64 { value.integer }),
            float64: reader!(|value| -> f64 { value.floating }),
            string: reader!(|value| -> Str { value.items.first().copied().unwrap_or(Str::NULL) }),
            list: reader!(|value, items: *mut *const Str| -> u32 {
                // SAFETY: The caller passes a place for the pointer.
                unsafe { items.write(value.items.as_ptr()) };
                value.items.len() as u32
            }),
        }
    }
}
