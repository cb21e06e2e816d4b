//! Creates and revokes invitation links.

use raft_store_core::{DAY_MS, Read as _, Table as _, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller};
use woad_identity::lifecycle::invitation::link::{self, InvitationLink, InvitationLinks};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::realms::realm::Realm;
use woad_identity::text::{self, trim};
use woad_identity::{ClassifiedError, ErrorClass, GroupId, InvitationId, RealmId, TxResult, fail, unchecked};

use crate::email::absolute_url;
use crate::invitation::create::{InviteError, validate_groups};
use crate::invitation::{InvitationNotFoundError, not_found};

/// The maximum length of a link's name, in characters.
pub const MAX_NAME: usize = 100;
/// The maximum number of users who can join through one link.
pub const MAX_USES: u32 = 10_000;
/// The default lifetime of a link, in days.
pub const DEFAULT_DAYS: u64 = 14;
/// The maximum lifetime of a link, in days after the day of its creation.
pub const MAX_DAYS: u64 = 366;

/// The details of a new invitation link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewLink {
    /// The link's purpose, which its holders see.
    pub name: String,
    /// The groups that its users join.
    pub groups: Vec<GroupId>,
    /// The number of users who may join.
    pub max_uses: u32,
    /// The expiry, in milliseconds of cluster time; `None` for [`DEFAULT_DAYS`] from now.
    pub expires_ms: Option<u64>,
}

/// An error from creating an invitation link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CreateLinkError {
    /// The name is empty, too long or not valid text.
    #[error("the name must be one line of 1 to {MAX_NAME} characters")]
    InvalidName,
    /// The maximum number of uses is out of range.
    #[error("the maximum number of uses must be 1 to {MAX_USES}")]
    InvalidMaxUses,
    /// The expiry is out of range.
    #[error("the expiry must be within the next {MAX_DAYS} days")]
    InvalidExpiry,
    /// A group does not exist, or there are too many.
    #[error(transparent)]
    Groups(InviteError),
    /// A link with this ID exists, so the request is a duplicate.
    #[error("the invitation link has already been created")]
    AlreadyExists,
    /// Older nodes could not store the link.
    #[error("invitation links need a finalised upgrade: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for CreateLinkError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidName | Self::InvalidMaxUses | Self::InvalidExpiry => {
                (ErrorClass::Invalid, "invalid-invitation-link")
            }
            Self::Groups(error) => error.kind(),
            Self::AlreadyExists => (ErrorClass::AlreadyExists, "invitation-link-exists"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Returns the URL to share. It cannot be shown again, because only the token's hash is stored.
#[must_use]
pub fn build_url(realm: &Realm, token: &OpaqueToken) -> String {
    absolute_url(realm, &format!("/join/{}", token.reveal()))
}

/// Creates an invitation link. This needs the same permission as an invitation to its groups.
///
/// # Errors
/// Inner error: see [`CreateLinkError`]; nothing is written in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    new: &NewLink,
    id: InvitationId,
    token: &TokenHash,
    caller: &Caller,
) -> TxResult<(), CreateLinkError> {
    let write_access = access::authorize_admission(tx, realm, &new.groups, caller)?;
    let now = tx.now().0;
    let name = trim(&new.name);
    let expires_ms = new.expires_ms.unwrap_or(now + DEFAULT_DAYS * DAY_MS);
    let checks = [
        (tx.level() < InvitationLinks::SINCE, CreateLinkError::UpgradeNotFinalised),
        (text::validate(name, 1, MAX_NAME).is_err(), CreateLinkError::InvalidName),
        (!(1..=MAX_USES).contains(&new.max_uses), CreateLinkError::InvalidMaxUses),
        (expires_ms <= now || expires_ms > now + (MAX_DAYS + 1) * DAY_MS, CreateLinkError::InvalidExpiry),
        (link::get(tx, realm, id)?.is_some(), CreateLinkError::AlreadyExists),
    ];
    if let Some((_, error)) = checks.into_iter().find(|(has_failed, _)| *has_failed) {
        return fail(error);
    }
    let groups = match validate_groups(tx, realm, &new.groups)? {
        Ok(groups) => groups,
        Err(error) => return fail(CreateLinkError::Groups(error)),
    };
    let row = InvitationLink {
        name: name.to_owned(),
        groups: groups.iter().map(|group| group.0.to_vec()).collect(),
        inviter: access::identify_inviter(caller)?.map_or_default(|user| user.0.to_vec()),
        token_hash: token.as_bytes().to_vec(),
        created_revision: tx.revision().0,
        created_ms: now,
        expires_ms,
        max_uses: new.max_uses,
        uses: 0,
    };
    // Cannot fail with `DuplicateKeyError`: no other link has this token.
    let _ = tx.put::<InvitationLinks>((realm.clone(), id), row)?;
    let group_ids: Vec<String> = groups.iter().map(ToString::to_string).collect();
    let changes = json!({ "groups": group_ids, "max_uses": new.max_uses, "expires_ms": expires_ms });
    unchecked::record_event(tx, &write_access, "invitation_link.create", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes a link, and with it the invitations requested through it. Users who have joined remain members.
///
/// # Errors
/// Inner error: [`InvitationNotFoundError`].
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> TxResult<(), InvitationNotFoundError> {
    let Some(stored) = link::get(tx, realm, id)? else { return not_found() };
    let write_access = access::authorize_admission(tx, realm, &stored.row.to_invitation().groups()?, caller)?;
    tx.delete::<InvitationLinks>(&stored.key)?;
    unchecked::record_event(tx, &write_access, "invitation_link.revoke", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}
