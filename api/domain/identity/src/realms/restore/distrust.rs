//! The credentials in the last state that an excluded author may have chosen. A restore must not copy them.

use std::collections::BTreeSet;
use std::sync::Arc;

use serde_json::Value;

use super::kind::Kind;
use super::withdrawal::{Object, Withdrawal};
use crate::event::Said;
use crate::ids::UserId;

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
    pub(super) fn user_of(event: &Said<'_>) -> Option<UserId> {
        let fields = event.changes.get("fields").and_then(Value::as_array);
        let changes_emails =
            event.what == "user.update" && fields.is_some_and(|all| all.iter().any(|name| name == "emails"));
        (matches!(&*event.what, "link.create" | "user.link_identity") || changes_emails)
            .then(|| UserId::parse(&event.object).ok())
            .flatten()
    }
}

/// The distrusted credentials, by kind, realm and holder.
#[derive(Clone, Debug, Default)]
pub(super) struct DistrustedCredentials(BTreeSet<(Kind, Arc<str>, Object)>);

impl DistrustedCredentials {
    /// Adds the credentials that `author` changed, or was able to change.
    pub(super) fn add_author(&mut self, author: &str, withdrawals: &[Withdrawal], resets: &[PasswordReset]) {
        for one in withdrawals {
            match one.kind {
                // It is not known who recreated a client with the same ID.
                Kind::ClientDeletion => self.add(&[Kind::ClientDeletion, Kind::ClientSecret], &one.realm, &one.object),
                _ if *one.author != *author => {}
                // With the password, the author could add a second factor in the user's name.
                Kind::Password => self.add(&[Kind::Password, Kind::Factors], &one.realm, &one.object),
                Kind::Factors | Kind::ClientSecret => self.add(&[one.kind], &one.realm, &one.object),
                _ => {}
            }
        }
        for reset in resets.iter().filter(|reset| *reset.author == *author) {
            self.add(&[Kind::Password, Kind::Factors], &reset.realm, &Object::User(reset.user));
        }
    }

    fn add(&mut self, kinds: &[Kind], realm: &Arc<str>, holder: &Object) {
        self.0.extend(kinds.iter().map(|kind| (*kind, Arc::clone(realm), holder.clone())));
    }

    /// Returns whether reapplying this revocation would copy a distrusted credential.
    pub(super) fn contains(&self, one: &Withdrawal) -> bool {
        !self.0.is_empty() && self.0.contains(&(one.kind, Arc::clone(&one.realm), one.object.clone()))
    }
}
