//! Access blockers: conditions that keep a user from getting or using a session or token.
//!
//! Every sign-in and every use of a session or token calls [`find`], in the view or transaction that makes the
//! decision; no other code decides this. To add a blocker, add a variant to [`AccessBlocker`]. The compiler then points
//! out the places that must define which access methods it blocks, and how it is reported to users and clients.

mod method;

#[cfg(test)]
mod tests;

use std::fmt;

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};

use crate::RecordKey as _;
use crate::authentication::session::Amr;
use crate::authentication::{factor, password};
use crate::lifecycle::expiry;
use crate::mutant::Mutant;
use crate::realms::realm::{self, Realm};
use crate::users::identity_source;
use crate::users::user::{self, UserStatus, Users};

pub use method::AccessMethod;

/// Declares an enum together with the list of its variants and their names, so that none can be omitted.
macro_rules! named_enum {
    ($(#[$enum_attr:meta])* $name:ident { $($(#[$variant_attr:meta])* $variant:ident $text:literal,)+ }) => {
        $(#[$enum_attr])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($(#[$variant_attr])* $variant,)+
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
use named_enum;

named_enum! {
    /// A condition that must be resolved before a user can sign in or continue.
    AccessBlocker {
        /// An administrator has suspended the user.
        Suspended "suspended",
        /// The account's end time has passed, and the realm grants the user no grace period.
        Expired "ended",
        /// The user's [identity source](crate::users::identity_source) no longer lists them, or last authenticated them too
        /// long ago.
        Unconfirmed "unconfirmed",
        /// The user has a [second factor](crate::authentication::factor) and has not presented it.
        FactorNotVerified "factor-not-shown",
        /// The user's password was set for them, and they have not replaced it yet.
        TemporaryPassword "temporary-password",
        /// The user has no second factor, and the realm [requires one](crate::authentication::factor::is_required).
        FactorMissing "factor-missing",
        /// The realm has an [acceptable use policy](crate::lifecycle::aup), and the user's signature is overdue.
        AupUnsigned "rules-unsigned",
        /// The user's profile lacks a field that the [realm requires](crate::realms::realm::ProfileFields).
        ProfileIncomplete "profile-incomplete",
        /// A [sign-in hook](crate::authentication::hook) has not admitted the user yet.
        HookPending "hook-pending",
        /// A [sign-in rule](crate::authentication::sign_in_rule) of the realm denies the user.
        DeniedByRule "denied-by-rule",
    }
}

impl AccessBlocker {
    /// Returns whether this blocks an access method. A blocker that users can resolve themselves does not block
    /// [`AccessMethod::PendingSignIn`], which is where they resolve it.
    #[must_use]
    pub fn blocks(self, method: AccessMethod) -> bool {
        match self {
            Self::Unconfirmed if Mutant::CertificateSkipsSource.is_active() => {
                !matches!(method, AccessMethod::VomsProxy | AccessMethod::CertificateGrant)
            }
            Self::Suspended | Self::Expired | Self::Unconfirmed => true,
            // Access obtained by other methods does not depend on that password.
            Self::TemporaryPassword => matches!(method, AccessMethod::Password | AccessMethod::PasswordGrant),
            // Existing access continues at the authentication level it started with, and so does access by certificate
            // without a browser.
            Self::FactorNotVerified | Self::FactorMissing => {
                matches!(
                    method,
                    AccessMethod::Password
                        | AccessMethod::Certificate
                        | AccessMethod::Provider
                        | AccessMethod::PasswordGrant
                )
            }
            // Users are asked when they sign in. None of their jobs has to wait for that.
            Self::ProfileIncomplete => matches!(
                method,
                AccessMethod::Password | AccessMethod::Certificate | AccessMethod::Passkey | AccessMethod::Provider
            ),
            Self::HookPending => method.is_sign_in(),
            // Existing access continues, so that the user can sign or an administrator can correct a mistaken rule.
            Self::AupUnsigned | Self::DeniedByRule => method.issues_access(),
        }
    }

    /// Returns whether this blocker currently applies to the user. `realm` is the user's realm, if the caller has
    /// already read it.
    fn is_present(
        self,
        read: &dyn Read,
        realm: Option<&Realm>,
        user: &StoredRecord<Users>,
    ) -> Result<bool, AbortError> {
        Ok(match self {
            Self::Suspended => user.row.status != UserStatus::Active.to_stored(),
            Self::Expired => {
                user::expiry_time(&user.row).is_some_and(|end| read.has_passed(end))
                    && !expiry::is_in_grace_period(read, user)?
            }
            Self::Unconfirmed => identity_source::is_unconfirmed(read, user)?,
            Self::TemporaryPassword => password::is_temporary(read, user.realm_id(), user.id())?,
            Self::FactorNotVerified => !factor::get(read, user.realm_id(), user.id())?.is_empty(),
            Self::FactorMissing => {
                let is_required = match realm {
                    Some(realm) => factor::is_required(read, realm, user)?,
                    None => match realm::get(read, user.realm_id())? {
                        Some(realm) => factor::is_required(read, &realm.row, user)?,
                        None => false,
                    },
                };
                is_required && factor::get(read, user.realm_id(), user.id())?.is_empty()
            }
            Self::AupUnsigned => {
                let aup = match realm {
                    Some(realm) => realm.rules,
                    None => realm::get(read, user.realm_id())?.and_then(|realm| realm.row.rules),
                };
                aup.and_then(|aup| aup.blocked_from_ms(&user.row)).is_some_and(|from| read.has_passed(Timestamp(from)))
            }
            // These depend on the request, so `sign_in_rule` and `hook` decide them.
            Self::HookPending | Self::DeniedByRule => false,
            Self::ProfileIncomplete => {
                let lacks_profile_fields = |realm: &Realm| !realm.profile_fields().missing(&user.row).is_empty();
                let is_incomplete = match realm {
                    Some(realm) => lacks_profile_fields(realm),
                    None => realm::get(read, user.realm_id())?.is_some_and(|realm| lacks_profile_fields(&realm.row)),
                };
                is_incomplete && !user.row.service_account
            }
        })
    }
}

impl fmt::Display for AccessBlocker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Returns the first blocker that applies to a user for this access method, or `None` if there is none. The user must
/// have been read from the same state.
///
/// # Errors
/// When storage fails.
pub fn find(
    read: &dyn Read,
    user: &StoredRecord<Users>,
    method: AccessMethod,
) -> Result<Option<AccessBlocker>, AbortError> {
    find_first(read, None, user, |blocker| blocker.blocks(method))
}

/// Returns the first blocker that keeps a user from getting a session, given the proofs presented so far. `proofs` must
/// not be empty.
///
/// # Errors
/// When storage fails.
pub fn find_after_proof(
    read: &dyn Read,
    user: &StoredRecord<Users>,
    proofs: &[Amr],
) -> Result<Option<AccessBlocker>, AbortError> {
    find_on_device(read, user, proofs, false)
}

/// Works like [`find_after_proof`]. On a trusted device, the user need not present their second factor.
pub(crate) fn find_on_device(
    read: &dyn Read,
    user: &StoredRecord<Users>,
    proofs: &[Amr],
    is_trusted: bool,
) -> Result<Option<AccessBlocker>, AbortError> {
    let method = AccessMethod::from_amr(
        *proofs.first().ok_or_else(|| AbortError::corrupt("sign-in without an authentication method"))?,
    );
    // An identity provider may have verified a second factor for a user who has none here.
    let by_provider = method == AccessMethod::Provider && proofs.contains(&Amr::MultiFactor);
    let is_met = |blocker| match blocker {
        AccessBlocker::FactorNotVerified => is_trusted || Amr::is_multi_factor(proofs),
        AccessBlocker::FactorMissing => by_provider,
        _ => false,
    };
    find_first(read, None, user, |blocker| blocker.blocks(method) && !is_met(blocker))
}

/// Works like [`find`], for a caller that has already read the realm from the same state, so that it is not read
/// again.
pub(crate) fn find_in_realm(
    read: &dyn Read,
    realm: &Realm,
    user: &StoredRecord<Users>,
    method: AccessMethod,
) -> Result<Option<AccessBlocker>, AbortError> {
    find_first(read, Some(realm), user, |blocker| blocker.blocks(method))
}

/// Works like [`find`], but ignores blockers that only prevent new issuance. The grant of a user who must sign the
/// AUP remains, and can be viewed and revoked; [`token::decide`](crate::tokens::token::decide()) determines whether a token is
/// issued for it now.
pub(crate) fn find_for_existing_grant(
    read: &dyn Read,
    user: &StoredRecord<Users>,
    method: AccessMethod,
) -> Result<Option<AccessBlocker>, AbortError> {
    find_first(read, None, user, |blocker| blocker != AccessBlocker::AupUnsigned && blocker.blocks(method))
}

/// Returns every blocker that applies to a user, whichever access methods it blocks.
pub(crate) fn find_all(
    read: &dyn Read,
    realm: &Realm,
    user: &StoredRecord<Users>,
) -> Result<Vec<AccessBlocker>, AbortError> {
    let mut present = Vec::new();
    for blocker in AccessBlocker::ALL {
        present.extend(blocker.is_present(read, Some(realm), user)?.then_some(*blocker));
    }
    Ok(present)
}

fn find_first(
    read: &dyn Read,
    realm: Option<&Realm>,
    user: &StoredRecord<Users>,
    is_relevant: impl Fn(AccessBlocker) -> bool,
) -> Result<Option<AccessBlocker>, AbortError> {
    for blocker in AccessBlocker::ALL.iter().copied().filter(|blocker| is_relevant(*blocker)) {
        if blocker.is_present(read, realm, user)? {
            return Ok(Some(blocker));
        }
    }
    Ok(None)
}

/// The error that tells a client, which presented a user's credential or token, that the user is blocked and why.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub struct UserBlockedError {
    /// The name of the blocked user.
    pub user_name: String,
    /// The blocker that applies.
    pub blocker: AccessBlocker,
}

impl UserBlockedError {
    pub(crate) fn new(user: &StoredRecord<Users>, blocker: AccessBlocker) -> Self {
        Self { user_name: user.row.user_name.clone(), blocker }
    }
}

impl fmt::Display for UserBlockedError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = &self.user_name;
        match self.blocker {
            // The same text as in INDIGO IAM.
            AccessBlocker::Suspended | AccessBlocker::Expired => write!(f, "User {name} is not active."),
            AccessBlocker::Unconfirmed => write!(f, "User {name} has to sign in again at their identity provider."),
            AccessBlocker::TemporaryPassword => {
                write!(f, "User {name} has a temporary password: it has to be replaced at the login page first.")
            }
            AccessBlocker::FactorNotVerified | AccessBlocker::FactorMissing => {
                write!(f, "User {name} needs a second factor: sign in with a browser, or use the device flow.")
            }
            // The same text as in INDIGO IAM. Clients match on it.
            AccessBlocker::AupUnsigned => {
                write!(f, "User {name} needs to sign AUP for this organization in order to proceed.")
            }
            AccessBlocker::HookPending | AccessBlocker::DeniedByRule => write!(f, "User {name} may not sign in."),
            AccessBlocker::ProfileIncomplete => {
                write!(f, "User {name} has to complete their profile at the login page first.")
            }
        }
    }
}
