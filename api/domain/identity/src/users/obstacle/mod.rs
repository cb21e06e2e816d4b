//! Access blockers: conditions that keep a user from getting or using a session or token.
//!
//! Every sign-in and every use of a session or token calls [`between`], in the view or transaction that makes the
//! decision; no other code decides this. To add a blocker, add a variant to [`Obstacle`]. The compiler then points out
//! the places that must define which access methods it blocks, and how it is reported to users and clients.

mod way;

#[cfg(test)]
mod tests;

use std::fmt;

use raft_store_core::{Abort, Read, Stored};

use crate::realm::{self, Realm};
use crate::session::Amr;
use crate::user::{self, Status, Users};
use crate::{ending, factor, idm, password};

pub use way::Way;

/// Declares an enum together with the list of its variants and their names, so that none can be omitted.
macro_rules! listed {
    ($(#[$of_enum:meta])* $name:ident { $($(#[$of_variant:meta])* $variant:ident $text:literal,)+ }) => {
        $(#[$of_enum])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($(#[$of_variant])* $variant,)+
        }

        impl $name {
            /// All variants.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// Returns the name used in logs, metrics and audit events.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$variant => $text,)+
                }
            }
        }
    };
}
use listed;

listed! {
    /// A condition that must be resolved before a user can sign in or continue.
    Obstacle {
        /// An administrator has suspended the user.
        Suspended "suspended",
        /// The account's end time has passed, and the realm grants the user no grace period.
        Ended "ended",
        /// The user's [identity source](crate::idm) no longer lists them, or last authenticated them too long ago.
        Unconfirmed "unconfirmed",
        /// The user has a [second factor](crate::factor) and has not presented it.
        FactorNotShown "factor-not-shown",
        /// The user's password was set for them, and they have not replaced it yet.
        TemporaryPassword "temporary-password",
        /// The user has no second factor, and the realm [requires one](crate::factor::is_required).
        FactorMissing "factor-missing",
        /// The realm has an [acceptable use policy](crate::rules), and the user's signature is overdue.
        RulesUnsigned "rules-unsigned",
        /// The user's profile lacks a field that the [realm requires](crate::realm::ProfileFields).
        ProfileIncomplete "profile-incomplete",
    }
}

impl Obstacle {
    /// Returns whether this blocks an access method. A blocker that users can resolve themselves does not block
    /// [`Way::PendingSignIn`], which is where they resolve it.
    #[must_use]
    pub const fn stops(self, way: Way) -> bool {
        match self {
            Self::Suspended | Self::Ended | Self::Unconfirmed => true,
            // Access obtained by other methods does not depend on that password.
            Self::TemporaryPassword => matches!(way, Way::Password | Way::PasswordGrant),
            // Existing access continues at the authentication level it started with, and so does access by certificate
            // without a browser.
            Self::FactorNotShown | Self::FactorMissing => {
                matches!(way, Way::Password | Way::Certificate | Way::Provider | Way::PasswordGrant)
            }
            // Users are asked when they sign in. None of their jobs has to wait for that.
            Self::ProfileIncomplete => matches!(way, Way::Password | Way::Certificate | Way::Passkey | Way::Provider),
            // Existing access continues so that the user can sign, but nothing new is issued.
            Self::RulesUnsigned => match way {
                Way::Password
                | Way::Certificate
                | Way::Passkey
                | Way::Provider
                | Way::PasswordGrant
                | Way::CertificateGrant
                | Way::AuthorizationCode
                | Way::DeviceCode
                | Way::RefreshToken
                | Way::TokenExchange
                | Way::VomsProxy
                | Way::VoMembers => true,
                Way::PendingSignIn | Way::OneTimeLink | Way::PasswordChange | Way::Session | Way::AccessToken => false,
            },
        }
    }

    /// Returns whether this blocker currently applies to the user. `realm` is the user's realm, if the caller has
    /// already read it.
    fn stands(self, read: &impl Read, realm: Option<&Realm>, person: &Stored<Users>) -> Result<bool, Abort> {
        Ok(match self {
            Self::Suspended => person.row.status != Status::Active.stored(),
            Self::Ended => user::has_ended(&person.row, read.now()) && !ending::works_on(read, person)?,
            Self::Unconfirmed => idm::is_unconfirmed(read, person)?,
            Self::TemporaryPassword => password::is_temporary(read, &person.key.0, person.key.1)?,
            Self::FactorNotShown => !factor::get(read, &person.key.0, person.key.1)?.is_empty(),
            Self::FactorMissing => {
                let is_required = match realm {
                    Some(realm) => factor::is_required(read, realm, person)?,
                    None => match realm::get(read, &person.key.0)? {
                        Some(realm) => factor::is_required(read, &realm.row, person)?,
                        None => false,
                    },
                };
                is_required && factor::get(read, &person.key.0, person.key.1)?.is_empty()
            }
            Self::RulesUnsigned => {
                let rules = match realm {
                    Some(realm) => realm.rules,
                    None => realm::get(read, &person.key.0)?.and_then(|realm| realm.row.rules),
                };
                rules.is_some_and(|rules| rules.stop(&person.row, read.now()))
            }
            Self::ProfileIncomplete => {
                let lacks = |realm: &Realm| !realm.profile_fields().missing(&person.row).is_empty();
                let is_incomplete = match realm {
                    Some(realm) => lacks(realm),
                    None => realm::get(read, &person.key.0)?.is_some_and(|realm| lacks(&realm.row)),
                };
                is_incomplete && !person.row.service_account
            }
        })
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Returns the first blocker that applies to a user for this access method, or `None` if there is none. The user must
/// have been read from the same state.
///
/// # Errors
/// When storage fails.
pub fn between(read: &impl Read, person: &Stored<Users>, way: Way) -> Result<Option<Obstacle>, Abort> {
    first(read, None, person, |obstacle| obstacle.stops(way))
}

/// Returns the first blocker that keeps a user from getting a session, given the proofs presented so far. `proved` must
/// not be empty.
///
/// # Errors
/// When storage fails.
pub fn after(read: &impl Read, person: &Stored<Users>, proved: &[Amr]) -> Result<Option<Obstacle>, Abort> {
    let way = Way::of_proof(*proved.first().ok_or_else(|| Abort::corrupt("sign-in without an authentication method"))?);
    // An identity provider may have verified a second factor for a user who has none here.
    let by_provider = way == Way::Provider && proved.contains(&Amr::UserVerified);
    let is_met = |obstacle| match obstacle {
        Obstacle::FactorNotShown => Amr::are_two_factors(proved),
        Obstacle::FactorMissing => by_provider,
        _ => false,
    };
    first(read, None, person, |obstacle| obstacle.stops(way) && !is_met(obstacle))
}

/// Works like [`between`], for a caller that has already read the realm from the same state, so that it is not read
/// again.
pub(crate) fn between_in(
    read: &impl Read,
    realm: &Realm,
    person: &Stored<Users>,
    way: Way,
) -> Result<Option<Obstacle>, Abort> {
    first(read, Some(realm), person, |obstacle| obstacle.stops(way))
}

/// Works like [`between`], but ignores blockers that only prevent new issuance. The grant of a user who must sign the
/// AUP remains, and can be viewed and revoked; [`token::decide`](crate::token::decide) determines whether a token is
/// issued for it now.
pub(crate) fn before_what_is_there(
    read: &impl Read,
    person: &Stored<Users>,
    way: Way,
) -> Result<Option<Obstacle>, Abort> {
    first(read, None, person, |obstacle| obstacle != Obstacle::RulesUnsigned && obstacle.stops(way))
}

fn first(
    read: &impl Read,
    realm: Option<&Realm>,
    person: &Stored<Users>,
    counts: impl Fn(Obstacle) -> bool,
) -> Result<Option<Obstacle>, Abort> {
    for obstacle in Obstacle::ALL.iter().copied().filter(|obstacle| counts(*obstacle)) {
        if obstacle.stands(read, realm, person)? {
            return Ok(Some(obstacle));
        }
    }
    Ok(None)
}

/// The error that tells a client, which presented a user's credential or token, that the user is blocked and why.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct Stopped {
    /// The name of the blocked user.
    pub user_name: String,
    /// The blocker that applies.
    pub by: Obstacle,
}

impl Stopped {
    pub(crate) fn new(person: &Stored<Users>, by: Obstacle) -> Self {
        Self { user_name: person.row.user_name.clone(), by }
    }
}

impl fmt::Display for Stopped {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.user_name;
        match self.by {
            // The same text as in INDIGO IAM.
            Obstacle::Suspended | Obstacle::Ended => write!(f, "User {name} is not active."),
            Obstacle::Unconfirmed => write!(f, "User {name} has to sign in again at their identity provider."),
            Obstacle::TemporaryPassword => {
                write!(f, "User {name} has a temporary password: it has to be replaced at the login page first.")
            }
            Obstacle::FactorNotShown | Obstacle::FactorMissing => {
                write!(f, "User {name} needs a second factor: sign in with a browser, or use the device flow.")
            }
            // The same text as in INDIGO IAM. Clients match on it.
            Obstacle::RulesUnsigned => {
                write!(f, "User {name} needs to sign AUP for this organization in order to proceed.")
            }
            Obstacle::ProfileIncomplete => {
                write!(f, "User {name} has to complete their profile at the login page first.")
            }
        }
    }
}
