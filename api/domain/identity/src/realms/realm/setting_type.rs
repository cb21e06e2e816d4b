//! The types of realm settings, and their representations in the realm's record and in the API.

use raft_store_core::AbortError;

use super::client_registration_policy::ClientRegistrationPolicy;
use super::mfa_requirement::MfaRequirement;
use super::registration_mode::RegistrationMode;
use crate::tokens::keys::SigningAlg;
use crate::tokens::token::JwtProfile;

/// A type that realm settings can have.
pub trait SettingType: Sized {
    /// The representation in the realm's record.
    type StoredValue;
    /// The representation in the API.
    type ApiValue;

    /// Converts the value for the record.
    fn to_record(&self) -> Self::StoredValue;

    /// Converts the value from the record.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    fn from_record(stored: &Self::StoredValue) -> Result<Self, AbortError>;

    /// Converts the value for the API.
    fn to_api(&self) -> Self::ApiValue;

    /// Converts the value from the API.
    ///
    /// # Errors
    /// Returns a description of what the value must be.
    fn from_api(value: &Self::ApiValue) -> Result<Self, String>;
}

/// Implements the trait for types that have the same representation everywhere.
macro_rules! impl_plain_setting {
    ($($type:ty)*) => {$(
        impl SettingType for $type {
            type StoredValue = Self;
            type ApiValue = Self;

            fn to_record(&self) -> Self {
                Clone::clone(self)
            }

            fn from_record(stored: &Self) -> Result<Self, AbortError> {
                Ok(Clone::clone(stored))
            }

            fn to_api(&self) -> Self {
                Clone::clone(self)
            }

            fn from_api(value: &Self) -> Result<Self, String> {
                Ok(Clone::clone(value))
            }
        }
    )*};
}
impl_plain_setting!(bool u32 u64 String);

/// Implements the trait for types whose values have a number in the record and a name in the API. The list holds the
/// values that can be chosen.
macro_rules! impl_enum_setting {
    ($($type:ident: $choices:expr,)*) => {$(
        impl SettingType for $type {
            type StoredValue = i32;
            type ApiValue = String;

            fn to_record(&self) -> i32 {
                self.stored()
            }

            fn from_record(stored: &i32) -> Result<Self, AbortError> {
                Self::from_stored(*stored)
            }

            fn to_api(&self) -> String {
                self.name().to_owned()
            }

            fn from_api(value: &String) -> Result<Self, String> {
                let matching = $choices.into_iter().find(|choice| choice.name() == value);
                matching.ok_or_else(|| format_alternatives(&$choices.map(Self::name)))
            }
        }
    )*};
}
impl_enum_setting! {
    // Only the algorithms that grid services support, because storage systems read these tokens.
    SigningAlg: SigningAlg::REQUIRED,
    JwtProfile: JwtProfile::ALL,
    ClientRegistrationPolicy: ClientRegistrationPolicy::ALL,
    RegistrationMode: RegistrationMode::ALL,
    MfaRequirement: MfaRequirement::ALL,
}

/// Formats the names as `a, b or c`.
fn format_alternatives(names: &[&str]) -> String {
    match names {
        [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.join(", ")),
        _ => names.concat(),
    }
}
