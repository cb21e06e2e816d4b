//! The types of realm settings, and their representations in the realm's record and in the API.

use raft_store_core::Abort;

use super::admission::Admission;
use super::registrants::Registrants;
use super::second_factor_for::SecondFactorFor;
use crate::keys::SigningAlg;
use crate::token::Profile;

/// A type that realm settings can have.
pub trait SettingType: Sized {
    /// The representation in the realm's record.
    type Stored;
    /// The representation in the API.
    type Named;

    /// Converts the value for the record.
    fn to_record(&self) -> Self::Stored;

    /// Converts the value from the record.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    fn from_record(stored: &Self::Stored) -> Result<Self, Abort>;

    /// Converts the value for the API.
    fn to_named(&self) -> Self::Named;

    /// Converts the value from the API.
    ///
    /// # Errors
    /// Returns a description of what the value must be.
    fn from_named(named: &Self::Named) -> Result<Self, String>;
}

/// Implements the trait for types that have the same representation everywhere.
macro_rules! plain {
    ($($type:ty)*) => {$(
        impl SettingType for $type {
            type Stored = Self;
            type Named = Self;

            fn to_record(&self) -> Self {
                Clone::clone(self)
            }

            fn from_record(stored: &Self) -> Result<Self, Abort> {
                Ok(Clone::clone(stored))
            }

            fn to_named(&self) -> Self {
                Clone::clone(self)
            }

            fn from_named(named: &Self) -> Result<Self, String> {
                Ok(Clone::clone(named))
            }
        }
    )*};
}
plain!(bool u32 u64 String);

/// Implements the trait for types whose values have a number in the record and a name in the API. The list holds the
/// values that can be chosen.
macro_rules! choices {
    ($($type:ident: $choices:expr,)*) => {$(
        impl SettingType for $type {
            type Stored = i32;
            type Named = String;

            fn to_record(&self) -> i32 {
                self.stored()
            }

            fn from_record(stored: &i32) -> Result<Self, Abort> {
                Self::from_stored(*stored)
            }

            fn to_named(&self) -> String {
                self.name().to_owned()
            }

            fn from_named(named: &String) -> Result<Self, String> {
                let known = $choices.into_iter().find(|choice| choice.name() == named);
                known.ok_or_else(|| alternatives(&$choices.map(Self::name)))
            }
        }
    )*};
}
choices! {
    // Only the algorithms that grid services support, because storage systems read these tokens.
    SigningAlg: SigningAlg::FIRST,
    Profile: Profile::ALL,
    Registrants: Registrants::ALL,
    Admission: Admission::ALL,
    SecondFactorFor: SecondFactorFor::ALL,
}

/// Formats the names as `a, b or c`.
fn alternatives(names: &[&str]) -> String {
    match names {
        [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        _ => names.concat(),
    }
}
