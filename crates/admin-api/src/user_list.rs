//! Sort orders and filters for user lists.

use clap::ValueEnum;

/// The sort order of a user list.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
#[expect(missing_docs, reason = "each variant is the user field or timestamp of that name")]
pub enum UserOrder {
    #[default]
    UserName,
    FamilyName,
    Created,
    Modified,
}

/// Whether a user may sign in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
#[expect(missing_docs, reason = "each variant is the status of that name")]
pub enum UserStatus {
    Active,
    Suspended,
}

/// A user's realm-wide authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum UserAuthority {
    /// Full access (`ROLE_ADMIN`). A realm's last active administrator cannot be removed.
    Administrator,
    /// Read access to everything (`ROLE_READER`).
    Reader,
}

/// Implements conversions to and from names, so that query parameters use the same names as the command line.
macro_rules! impl_value_names {
    ($($kind:ident)*) => {$(
        impl $kind {
            /// Returns the value's name.
            #[must_use]
            pub fn name(self) -> String {
                self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
            }

            /// Returns the value with the given name, ignoring case and treating `_` as `-`.
            #[must_use]
            pub fn from_name(name: &str) -> Option<Self> {
                Self::from_str(&name.replace('_', "-"), true).ok()
            }

            /// Returns all names as a comma-separated list, for error messages.
            #[must_use]
            pub fn names() -> String {
                Self::value_variants().iter().map(|value| value.name()).collect::<Vec<_>>().join(", ")
            }
        }
    )*};
}

impl_value_names! { UserOrder UserStatus UserAuthority }
