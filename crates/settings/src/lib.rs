//! Fields that the node stores, the API accepts and `woadctl` has options for, each declared once.
//!
//! [`realm_settings!`] lists a realm's settings, and [`client_fields!`] lists a client's plain fields. Each takes the
//! name of a callback macro and invokes it with all entries. Every crate defines a callback that generates the code it
//! needs:
//!
//! ```
//! macro_rules! names {
//!     ($($(#[$($_about:tt)+])+ $name:ident: $_type:ty = $_default:expr,)*) => { [$(stringify!($name)),*] };
//! }
//! assert!(woad_settings::realm_settings!(names).contains(&"email_unique"));
//! ```
//!
//! `api/domain/identity` generates the stored record, the domain types and the API types. This crate generates
//! [`REALM_SETTINGS`] and [`CLIENT_FIELDS`], from which `woadctl` builds its options and labels.

mod client;
mod realm;
pub mod source_setting;

pub use client::CLIENT_FIELDS;
pub use realm::REALM_SETTINGS;

/// The user-facing description of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FieldDescriptor {
    /// The field's name in the API.
    pub name: &'static str,
    /// The label shown before the field's value in listings.
    pub label: &'static str,
    /// The help text, one or two sentences long.
    pub help: &'static str,
    /// The `woadctl` option, without the leading dashes.
    pub option: &'static str,
    /// Former names of the option, which are still accepted.
    pub aliases: &'static [&'static str],
    /// The type of the field's value.
    pub value: FieldType,
}

/// The type of a field's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FieldType {
    /// True or false.
    Switch,
    /// An integer.
    Number,
    /// A duration in seconds.
    Seconds,
    /// A duration in milliseconds.
    Milliseconds,
    /// A string. Holds the placeholder that `woadctl` shows in its help.
    Text(&'static str),
    /// A list of strings. Holds the placeholder for one of them.
    Texts(&'static str),
}

/// Generates a list of [`FieldDescriptor`]s.
macro_rules! describe {
    ($(
        $(#[doc = $help:tt])+
        #[shown(label = $label:tt, option = $option:tt $(| $alias:tt)*, value = $($value:tt)+)]
        #[stored($($_stored:tt)+)]
        $name:ident: $_type:ty $(= $_default:expr)?,
    )*) => {
        &[$($crate::FieldDescriptor {
            name: stringify!($name),
            label: $label,
            help: concat!($($help),+).trim_ascii(),
            option: $option,
            aliases: &[$($alias),*],
            value: $crate::FieldType::$($value)+,
        }),*]
    };
}
use describe;
