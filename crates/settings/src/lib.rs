//! Fields that the node stores, the API takes and `woadctl` has options for, each declared once.
//!
//! [`realm_settings!`] is the list of a realm's settings, [`client_fields!`] that of a client's plain fields. Such a list takes the
//! name of another macro and calls that one with all its entries. Each crate has a macro that makes of them what it needs:
//!
//! ```
//! macro_rules! names {
//!     ($($(#[$($_about:tt)+])+ $name:ident: $_type:ty = $_default:expr,)*) => { [$(stringify!($name)),*] };
//! }
//! assert!(woad_settings::realm_settings!(names).contains(&"email_unique"));
//! ```
//!
//! `api/domain/identity` makes the stored record, the domain's types and those of the API; this crate makes [`REALM_SETTINGS`] and
//! [`CLIENT_FIELDS`], from which `woadctl` has its options and labels.

mod client;
pub mod idm;
mod realm;

pub use client::CLIENT_FIELDS;
pub use realm::REALM_SETTINGS;

/// What people are told of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Field {
    /// Its name in the API.
    pub name: &'static str,
    /// What stands before its value in a list.
    pub label: &'static str,
    /// What it does, in a sentence or two.
    pub help: &'static str,
    /// Its option of `woadctl`, without the dashes.
    pub option: &'static str,
    /// Names that the option had before. They go on working.
    pub aliases: &'static [&'static str],
    /// What its value is.
    pub value: Value,
}

/// What the value of a field is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Value {
    /// True or false.
    Switch,
    /// A whole number.
    Number,
    /// A span of time, in seconds.
    Seconds,
    /// A span of time, in milliseconds.
    Milliseconds,
    /// A text; the word stands for it in the help of `woadctl`.
    Text(&'static str),
    /// Any number of texts; the word stands for one of them.
    Texts(&'static str),
}

/// Makes a list of [`Field`]s.
macro_rules! describe {
    ($(
        $(#[doc = $help:tt])+
        #[shown(label = $label:tt, option = $option:tt $(| $alias:tt)*, value = $($value:tt)+)]
        #[stored($($_stored:tt)+)]
        $name:ident: $_type:ty $(= $_default:expr)?,
    )*) => {
        &[$($crate::Field {
            name: stringify!($name),
            label: $label,
            help: concat!($($help),+).trim_ascii(),
            option: $option,
            aliases: &[$($alias),*],
            value: $crate::Value::$($value)+,
        }),*]
    };
}
use describe;
