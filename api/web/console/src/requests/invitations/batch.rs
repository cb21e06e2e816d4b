//! Invites a list of addresses, with a result for each.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, TxDecision, View};
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{self, InvitationNotFoundError, InviteError, NewInvitation};
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::events::outbox::OutboxError;
use woad_identity::realms::realm;
use woad_identity::text::mailbox;
use woad_text_file::address_list::ListEntry;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

use super::nonce;
use crate::picker;

/// The maximum number of entries in a pasted list.
pub(crate) const MAX_ENTRIES: usize = 100;
/// The maximum length of a pasted list, in characters.
pub(crate) const MAX_LIST_CHARS: usize = 20_000;

/// The result of inviting one address.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InviteOutcome {
    Invited,
    /// The address has a pending invitation to all of the groups.
    AlreadyInvited,
    /// The address has an account, and there are no groups to join.
    HasAccount,
    InvalidAddress,
    EmailUnavailable,
    GroupDeleted,
}

impl InviteOutcome {
    pub(crate) const fn is_failure(self) -> bool {
        matches!(self, Self::InvalidAddress | Self::EmailUnavailable | Self::GroupDeleted)
    }

    pub(crate) const fn message_key(self) -> &'static str {
        match self {
            Self::Invited => "invite-result-invited",
            Self::AlreadyInvited => "invite-result-pending",
            Self::HasAccount => "invite-result-account",
            Self::InvalidAddress => "invite-result-invalid",
            Self::EmailUnavailable => "invite-result-unavailable",
            Self::GroupDeleted => "invite-group-deleted",
        }
    }

    pub(super) const fn tone(self) -> &'static str {
        match self {
            Self::Invited => "good",
            _ if self.is_failure() => "bad",
            _ => "info",
        }
    }
}

/// The settings that the invitations of one list share.
pub(crate) struct InvitationBatch<'a> {
    pub(crate) request: &'a AuthenticatedRequest,
    pub(crate) groups: &'a [GroupId],
    /// The language of the emails, such as `de`.
    pub(crate) language: &'a str,
}

impl InvitationBatch<'_> {
    /// Invites one address.
    pub(super) async fn send(&self, entry: &ListEntry) -> Result<InviteOutcome, PageError> {
        let request = self.request;
        let new = NewInvitation {
            email: entry.address.clone(),
            name: entry.name.clone(),
            language: self.language.to_owned(),
            groups: self.groups.to_vec(),
        };
        let id = nonce::derive_id(request, &mailbox::key(&entry.address), self.groups)?;
        let randomness = LinkRandomness::new(request.page.random()?, request.page.random()?);
        let created = request.transact(|tx| match realm::get(tx, request.realm())? {
            Some(realm) => invitation::create(tx, &realm, &new, id, &randomness, &request.caller),
            None => Ok(TxDecision::NoWrite(Err(InvitationNotFoundError.into()))),
        });
        Ok(match created.await? {
            Ok(_) => InviteOutcome::Invited,
            Err(InviteError::Outbox(OutboxError::InvalidEmailAddress)) => InviteOutcome::InvalidAddress,
            Err(InviteError::Outbox(_)) => InviteOutcome::EmailUnavailable,
            Err(_) => InviteOutcome::GroupDeleted,
        })
    }

    /// Invites each entry that needs an invitation, so that an extended list can be pasted again. Failures come first.
    pub(crate) async fn send_all(&self, entries: Vec<ListEntry>) -> Result<Vec<(ListEntry, InviteOutcome)>, PageError> {
        let skipped = self.request.read(|view| self.find_skipped(view, &entries)).await?;
        let mut results = Vec::with_capacity(entries.len());
        for entry in entries {
            let outcome = match skipped.get(&mailbox::key(&entry.address)) {
                Some(outcome) => *outcome,
                None => self.send(&entry).await?,
            };
            results.push((entry, outcome));
        }
        results.sort_by_key(|(_, outcome)| !outcome.is_failure());
        Ok(results)
    }

    /// Returns the mailboxes that need no invitation, as far as the signed-in user may know.
    fn find_skipped(
        &self,
        view: &View<'_>,
        entries: &[ListEntry],
    ) -> Result<BTreeMap<String, InviteOutcome>, AbortError> {
        let request = self.request;
        let mut skipped = BTreeMap::new();
        for pending in invitation::list_open(view, request.realm(), &request.caller)? {
            let groups = pending.invitation.row.groups()?;
            if !pending.is_claimed && self.groups.iter().all(|group| groups.contains(group)) {
                skipped.insert(mailbox::key(&pending.invitation.row.email), InviteOutcome::AlreadyInvited);
            }
        }
        if self.groups.is_empty() {
            let reader = request.authorize_read(view, Permission::SearchUsers)?;
            for ListEntry { address, .. } in entries {
                if picker::find_user(reader, address)?.is_some_and(|user| invitation::has_email(&user.row, address)) {
                    skipped.insert(mailbox::key(address), InviteOutcome::HasAccount);
                }
            }
        }
        Ok(skipped)
    }
}
