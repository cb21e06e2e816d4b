//! Orders and choices of lists.

use clap::ValueEnum;

/// What a list of people can be ordered by.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, clap::ValueEnum)]
#[expect(missing_docs, reason = "each is the field of that name, or when that was done to a person")]
pub enum UserOrder {
    #[default]
    UserName,
    FamilyName,
    Created,
    Modified,
}

/// Whether people may sign in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
#[expect(missing_docs, reason = "each is the status of that name")]
pub enum UserStatus {
    Active,
    Suspended,
}

/// What people may do in all of a realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum UserAuthority {
    /// Everything (`ROLE_ADMIN`). A realm keeps its last active one.
    Administrator,
    /// See everything (`ROLE_READER`).
    Reader,
}

/// Declares how a query parameter names values that the command line names too.
macro_rules! named {
    ($($kind:ident)*) => {$(
        impl $kind {
            /// The value's name.
            #[must_use]
            pub fn name(self) -> String {
                self.to_possible_value().map(|value| value.get_name().to_owned()).unwrap_or_default()
            }

            /// The value of that name; letter case doesn't count, and `_` is as good as `-`.
            #[must_use]
            pub fn by_name(name: &str) -> Option<Self> {
                Self::from_str(&name.replace('_', "-"), true).ok()
            }

            /// All names, for messages.
            #[must_use]
            pub fn names() -> String {
                Self::value_variants().iter().map(|value| value.name()).collect::<Vec<_>>().join(", ")
            }
        }
    )*};
}

named! { UserOrder UserStatus UserAuthority }
