//! What still stands between a person and a session or token.
//!
//! Every way in and every use of a session or token asks [`between`], in the view or transaction that decides; nothing else
//! decides it. A new obstacle is a variant of [`Obstacle`]: the compiler then names the places that have to say what it
//! stops, and what people and programs are told of it.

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

/// Declares an enum with a list of its variants and their names, from which none can be missing.
macro_rules! listed {
    ($(#[$of_enum:meta])* $name:ident { $($(#[$of_variant:meta])* $variant:ident $text:literal,)+ }) => {
        $(#[$of_enum])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($(#[$of_variant])* $variant,)+
        }

        impl $name {
            /// Every one there is.
            pub const ALL: &'static [Self] = &[$(Self::$variant),+];

            /// Its name in logs, metrics and audit events.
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
    /// Something that has to change before a person gets in or goes on.
    Obstacle {
        /// An administrator suspended them.
        Suspended "suspended",
        /// Their account's end time has passed, and the realm grants them no grace.
        Ended "ended",
        /// Their [identity source](crate::idm) no longer lists them, or last authenticated them too long ago.
        Unconfirmed "unconfirmed",
        /// They have a [second factor](crate::factor), and have not shown it.
        FactorNotShown "factor-not-shown",
        /// Somebody else chose their password, and they have not chosen another one yet.
        TemporaryPassword "temporary-password",
        /// They have no second factor, and the realm [requires one](crate::factor::is_required).
        FactorMissing "factor-missing",
        /// The realm has [rules of use](crate::rules), and waits no longer for their signature.
        RulesUnsigned "rules-unsigned",
        /// Their profile lacks something that the [realm asks for](crate::realm::ProfileFields).
        ProfileIncomplete "profile-incomplete",
    }
}

impl Obstacle {
    /// Whether it stops this way. One that people can remove themselves doesn't stop [`Way::PendingSignIn`], where they do so.
    #[must_use]
    pub const fn stops(self, way: Way) -> bool {
        match self {
            Self::Suspended | Self::Ended | Self::Unconfirmed => true,
            // Whatever they got otherwise has nothing to do with that password.
            Self::TemporaryPassword => matches!(way, Way::Password | Way::PasswordGrant),
            // What they got before goes on with the level that it began with, and so does what a certificate gets without a browser.
            Self::FactorNotShown | Self::FactorMissing => {
                matches!(way, Way::Password | Way::Certificate | Way::Provider | Way::PasswordGrant)
            }
            // They are asked when they sign in. No job of theirs waits for it.
            Self::ProfileIncomplete => matches!(way, Way::Password | Way::Certificate | Way::Passkey | Way::Provider),
            // What they have goes on, so that they can sign. They get nothing new.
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

    /// Whether it is there now. `realm` is the person's, where it was read before.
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

/// The first obstacle that stops a person on this way; `None`: nothing does. The person must be read from the same state.
///
/// # Errors
/// When storage fails.
pub fn between(read: &impl Read, person: &Stored<Users>, way: Way) -> Result<Option<Obstacle>, Abort> {
    first(read, None, person, |obstacle| obstacle.stops(way))
}

/// The first obstacle to a session of somebody who has proved this so far, which is never nothing.
///
/// # Errors
/// When storage fails.
pub fn after(read: &impl Read, person: &Stored<Users>, proved: &[Amr]) -> Result<Option<Obstacle>, Abort> {
    let way = Way::of_proof(*proved.first().ok_or_else(|| Abort::corrupt("a sign-in without a proof"))?);
    // A provider may have checked a factor of somebody who has none here.
    let by_provider = way == Way::Provider && proved.contains(&Amr::UserVerified);
    let is_met = |obstacle| match obstacle {
        Obstacle::FactorNotShown => Amr::are_two_factors(proved),
        Obstacle::FactorMissing => by_provider,
        _ => false,
    };
    first(read, None, person, |obstacle| obstacle.stops(way) && !is_met(obstacle))
}

/// As [`between`], for who has read the realm, too, from the same state: it is not read again.
pub(crate) fn between_in(
    read: &impl Read,
    realm: &Realm,
    person: &Stored<Users>,
    way: Way,
) -> Result<Option<Obstacle>, Abort> {
    first(read, Some(realm), person, |obstacle| obstacle.stops(way))
}

/// The same without what only keeps new things back. A grant of somebody who has to sign rules of use stays, can be seen and
/// taken back; whether there is a token for it now is for [`token::decide`](crate::token::decide) to say.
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

/// Who is stopped, and by what, as programs are told that present something of theirs.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct Stopped {
    /// The person's user name.
    pub user_name: String,
    /// What stops them.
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
            // INDIGO's text.
            Obstacle::Suspended | Obstacle::Ended => write!(f, "User {name} is not active."),
            Obstacle::Unconfirmed => write!(f, "User {name} has to sign in again at their identity provider."),
            Obstacle::TemporaryPassword => {
                write!(f, "User {name} has a temporary password: it has to be replaced at the login page first.")
            }
            Obstacle::FactorNotShown | Obstacle::FactorMissing => {
                write!(f, "User {name} needs a second factor: sign in with a browser, or use the device flow.")
            }
            // INDIGO's text, which clients look for.
            Obstacle::RulesUnsigned => {
                write!(f, "User {name} needs to sign AUP for this organization in order to proceed.")
            }
            Obstacle::ProfileIncomplete => {
                write!(f, "User {name} has to complete their profile at the login page first.")
            }
        }
    }
}
