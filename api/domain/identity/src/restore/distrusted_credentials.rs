//! The credentials in the last state that an excluded author may have chosen. A restore must not copy them.

use std::collections::BTreeSet;
use std::sync::Arc;

use raft_store_core::{AbortError, Read};
use serde_json::Value;

use super::revocation::{Revocation, RevocationTarget};
use super::revocation_kind::RevocationKind;
use crate::clients::client;
use crate::events::event::AuditEventBody;
use crate::ids::{ClientId, RealmId, UserId};

/// An event that lets its author set credentials in a user's name: a password link, another email address, or a linked
/// certificate or account.
#[derive(Clone, Debug)]
pub(super) struct PasswordReset {
    pub(super) author: Arc<str>,
    pub(super) realm: Arc<str>,
    pub(super) user: UserId,
}

impl PasswordReset {
    /// Returns the affected user, if the event is of this kind.
    pub(super) fn affected_user(event: &AuditEventBody<'_>) -> Option<UserId> {
        let fields = event.changes.get("fields").and_then(Value::as_array);
        let changes_emails =
            event.event_name == "user.update" && fields.is_some_and(|names| names.iter().any(|name| name == "emails"));
        (matches!(&*event.event_name, "link.create" | "user.link_identity") || changes_emails)
            .then(|| UserId::parse(&event.object).ok())
            .flatten()
    }
}

/// A client that was bound to a workload after the restore point.
#[derive(Clone, Debug)]
pub(super) struct NewWorkloadBinding {
    realm: Arc<str>,
    client: ClientId,
    issuer: Box<str>,
}

impl NewWorkloadBinding {
    /// Returns the binding that reapplying this revocation would copy, unless the client had it at the restore point.
    pub(super) fn find(
        restore_point: &dyn Read,
        last: &dyn Read,
        revocation: &Revocation,
    ) -> Result<Option<Self>, AbortError> {
        let (RevocationKind::ClientSecret, RevocationTarget::Client(id)) = (revocation.kind, &revocation.target) else {
            return Ok(None);
        };
        let realm = RealmId::parse(&revocation.realm).map_err(|_| AbortError::corrupt("realm of an audit event"))?;
        let old = client::get(restore_point, &realm, id)?.map_or_default(|client| client.row);
        let new = client::get(last, &realm, id)?.map_or_default(|client| client.row);
        let is_new = !new.workload_issuer.is_empty()
            && (new.workload_issuer != old.workload_issuer || new.workload_claims != old.workload_claims);
        Ok(is_new.then(|| Self {
            realm: Arc::clone(&revocation.realm),
            client: id.clone(),
            issuer: new.workload_issuer.into(),
        }))
    }
}

/// The distrusted credentials, by kind, realm and holder.
#[derive(Clone, Debug, Default)]
pub(super) struct DistrustedCredentials(BTreeSet<(RevocationKind, Arc<str>, RevocationTarget)>);

impl DistrustedCredentials {
    /// Adds the credentials that `author` changed, or was able to change.
    pub(super) fn add_author(&mut self, author: &str, revocations: &[Revocation], resets: &[PasswordReset]) {
        for revocation in revocations {
            match revocation.kind {
                // It is not known who recreated a client with the same ID.
                RevocationKind::ClientDeletion => self.add(
                    &[RevocationKind::ClientDeletion, RevocationKind::ClientSecret],
                    &revocation.realm,
                    &revocation.target,
                ),
                _ if *revocation.author != *author => {}
                // With the password, the author could add a second factor in the user's name.
                RevocationKind::Password => self.add(
                    &[RevocationKind::Password, RevocationKind::Factors],
                    &revocation.realm,
                    &revocation.target,
                ),
                RevocationKind::Factors | RevocationKind::ClientSecret | RevocationKind::WorkloadIssuer => {
                    self.add(&[revocation.kind], &revocation.realm, &revocation.target);
                }
                _ => {}
            }
        }
        for reset in resets.iter().filter(|reset| *reset.author == *author) {
            self.add(
                &[RevocationKind::Password, RevocationKind::Factors],
                &reset.realm,
                &RevocationTarget::User(reset.user),
            );
        }
    }

    /// Adds the bindings to distrusted issuers. Such an issuer may return to a URL and keys that the binding was not
    /// meant for.
    pub(super) fn add_bindings(&mut self, bindings: &[NewWorkloadBinding]) {
        for NewWorkloadBinding { realm, client, issuer } in bindings {
            let issuer = RevocationTarget::WorkloadIssuer(issuer.clone());
            if self.0.contains(&(RevocationKind::WorkloadIssuer, Arc::clone(realm), issuer)) {
                self.add(&[RevocationKind::ClientSecret], realm, &RevocationTarget::Client(client.clone()));
            }
        }
    }

    fn add(&mut self, kinds: &[RevocationKind], realm: &Arc<str>, holder: &RevocationTarget) {
        self.0.extend(kinds.iter().map(|kind| (*kind, Arc::clone(realm), holder.clone())));
    }

    /// Returns whether reapplying this revocation would copy a distrusted credential.
    pub(super) fn contains(&self, revocation: &Revocation) -> bool {
        !self.0.is_empty()
            && self.0.contains(&(revocation.kind, Arc::clone(&revocation.realm), revocation.target.clone()))
    }
}
