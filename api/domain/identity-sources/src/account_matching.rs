//! Matches a user from an identity source to a local account. Email addresses are never used for matching.

use raft_store_core::{AbortError, Read, StoredRecord};
use woad_identity::users::user::{LinkedIdentity, Provenance, SourceLink, User, Users};
use woad_identity::{SourceId, unchecked};
use woad_settings::source_setting;

use crate::mapping::MappedUser;
use crate::source::{LOCAL, SourceConfig};
use crate::user_names;

/// The reason why a user from an identity source has no account.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoAccountReason {
    /// The user is unknown, and no account is created for them.
    #[error("has no account in this realm")]
    UnknownUser,
    /// The user is disabled at the source or does not satisfy the admission rule.
    #[error("is disabled at the identity source, or does not satisfy the require setting")]
    Inactive,
    /// Another user has the user name.
    #[error("another user has this user name")]
    NameTaken,
    /// Another user has the email address.
    #[error("another user has this email address: move that account to this identity source, or see equal_addresses")]
    EmailTaken,
    /// The user name, email address or upstream account belonged to a user who was erased.
    #[error("was erased")]
    Erased,
    /// The name of the account to move differs only in case.
    #[error("an account's name differs only in case: move it manually, specifying its external id")]
    Ambiguous,
    /// The account to move has a role.
    #[error("the account has a role: move it manually, specifying its external id")]
    HasRole,
    /// A different account at the provider has the same ID.
    #[error("another account at the identity source has the same id")]
    IdTaken,
    /// The data is not valid for a user record.
    #[error("has data that is not valid for an account")]
    Invalid,
}

/// The local account that matches a user from an identity source.
pub(crate) enum AccountMatch {
    /// A user who belongs to the source.
    Managed(StoredRecord<Users>),
    /// A user who does not belong to the source but has linked this upstream account.
    Linked(StoredRecord<Users>),
    /// A user who is to be moved to the source.
    Movable(StoredRecord<Users>),
    /// No account matches.
    NotFound,
}

/// The only claim that is trusted over `sub`. Users may be able to change another one, or a provider may reassign it.
const ENTRA_OBJECT_ID: &str = "oid";

/// Returns whether a new upstream account may be that of the user who has its external ID. Entra ID gives a user another
/// `sub` in each application, while their `oid` stays. At another issuer, the same ID may belong to a different user.
fn can_be_same_user(source: &SourceConfig, row: &User, account: &LinkedIdentity) -> bool {
    let has_permanent_id =
        source.kind == source_setting::SourceKind::Oidc && source.text(source_setting::ID_FROM) == ENTRA_OBJECT_ID;
    let mut known = row.linked.iter().filter(|known| known.provenance == Provenance::IdentitySource.to_stored());
    known.all(|known| has_permanent_id && known.issuer == account.issuer)
}

/// Finds the local account of a user from an identity source. `account` is the upstream account with which they
/// authenticated.
pub(crate) fn match_account(
    read: &dyn Read,
    source: &SourceConfig,
    mapped_user: &MappedUser,
    account: Option<&LinkedIdentity>,
) -> Result<Result<AccountMatch, NoAccountReason>, AbortError> {
    let find_user = |identity| unchecked::user::find_by_identity(read, &source.realm, identity);
    if let Some(stored) = account.map(|account| find_user(account.identity_key())).transpose()?.flatten() {
        return Ok(Ok(if stored.row.is_from_source(&source.id) {
            AccountMatch::Managed(stored)
        } else {
            AccountMatch::Linked(stored)
        }));
    }
    if let Some(stored) = find_user(SourceLink::external_id_key(&source.id, &mapped_user.external_id))? {
        let is_other_user = account.is_some_and(|account| !can_be_same_user(source, &stored.row, account));
        return Ok(if is_other_user { Err(NoAccountReason::IdTaken) } else { Ok(AccountMatch::Managed(stored)) });
    }
    // Never match by name in a federation, where any IdP could send any name.
    if source.is_on(source_setting::FEDERATION) {
        Ok(Ok(AccountMatch::NotFound))
    } else {
        match_by_name(read, source, mapped_user)
    }
}

/// Finds a user with the same name whom an administrator moved to this source without an external ID, or who belongs to
/// the source in `move_from`.
pub(crate) fn match_by_name(
    read: &dyn Read,
    source: &SourceConfig,
    mapped_user: &MappedUser,
) -> Result<Result<AccountMatch, NoAccountReason>, AbortError> {
    let from = source.text(source_setting::MOVE_FROM);
    let base_name = user_names::sanitise(&mapped_user.login, &source.id);
    let suffixed_name = SourceId::parse(from).ok().map(|from| user_names::add_suffix(&base_name, &from));
    for name in [base_name].into_iter().chain(suffixed_name) {
        let Some(stored) = unchecked::user::find_by_name(read, &source.realm, &name)? else { continue };
        let (is_candidate, login) = match &stored.row.managed {
            None => (from == LOCAL, &stored.row.user_name),
            Some(managed) if managed.source_id == source.id.as_str() => {
                (managed.external_id.is_empty() && !managed.provisioned, &managed.login)
            }
            Some(managed) => (managed.source_id == from, &managed.login),
        };
        if !is_candidate {
            continue;
        }
        if *login != mapped_user.login {
            return Ok(Err(NoAccountReason::Ambiguous));
        }
        let is_privileged = woad_identity::access::is_privileged_user(read, &stored)?;
        return Ok(if is_privileged { Err(NoAccountReason::HasRole) } else { Ok(AccountMatch::Movable(stored)) });
    }
    Ok(Ok(AccountMatch::NotFound))
}
