//! The secrets that users and clients hold, with what the simulator knows about each independently of the product.

use woad_identity::UserId;
use woad_identity::opaque_token::TokenHash;

use crate::model::{Authority, Facts};
use crate::outcome::{StepResult, require};
use crate::world::DAY_MS;

/// The number of secrets of one kind that a holder keeps.
const KEPT_PER_KIND: usize = 2;

/// The kinds of credential. Those whose use revokes others come last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum SecretKind {
    Password,
    Passkey,
    Certificate,
    ProviderAccount,
    ClientSecret,
    Session,
    ProxyCookie,
    AccessToken,
    RefreshToken,
    Code,
    DeviceCode,
    PendingSignIn,
    PasswordLink,
    EmailLink,
}

impl SecretKind {
    /// Returns the number of days after which a secret has certainly expired, with the default lifetimes.
    const fn max_days(self) -> u64 {
        match self {
            Self::RefreshToken => 31,
            Self::PasswordLink => 8,
            Self::EmailLink => 2,
            _ => 1,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Secret {
    pub(crate) kind: SecretKind,
    pub(crate) text: String,
    /// `None` if the secret stands for a client.
    pub(crate) user: Option<UserId>,
    /// The client to which the secret was issued; empty if it was issued to a browser.
    pub(crate) client: String,
    /// The code from which a token derives, directly or by refreshing, or the session of a proxy's cookie; empty for
    /// other secrets.
    pub(crate) grant: String,
    /// The scopes of an access token.
    pub(crate) scopes: Vec<String>,
    /// When the secret entered the wallet.
    pub(crate) issued_at: u64,
    /// The address to which a link was emailed.
    pub(crate) mailbox: Option<String>,
    /// Whether the user presented two factors at the sign-in from which the secret derives.
    pub(crate) is_multi_factor: bool,
    /// The reason why the secret must never work again.
    pub(crate) revoked_by: Option<&'static str>,
}

impl Secret {
    pub(crate) fn new(kind: SecretKind, user: Option<UserId>, text: &str) -> Self {
        Self {
            kind,
            text: text.to_owned(),
            user,
            client: String::new(),
            grant: String::new(),
            scopes: Vec::new(),
            issued_at: 0,
            mailbox: None,
            is_multi_factor: false,
            revoked_by: None,
        }
    }

    /// Returns a secret that `client` obtained by presenting this one.
    pub(crate) fn derive(&self, kind: SecretKind, client: &str, text: &str) -> Self {
        let grant = match self.kind {
            SecretKind::Code | SecretKind::DeviceCode => &self.text,
            SecretKind::RefreshToken => &self.grant,
            _ => "",
        };
        Self {
            client: client.to_owned(),
            grant: grant.to_owned(),
            is_multi_factor: self.is_multi_factor,
            ..Self::new(kind, self.user, text)
        }
    }

    pub(crate) fn hash(&self) -> TokenHash {
        TokenHash::from_presented(&self.text).unwrap()
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Wallet {
    secrets: Vec<Secret>,
    now: u64,
    /// The secrets that were issued during the current transition.
    new_texts: Vec<String>,
    /// The secrets that their holder no longer uses for their own steps. The checks still try them.
    set_aside: Vec<String>,
    /// The holders of the secrets that were revoked during the current transition.
    pub(crate) revoked_holders: Vec<Option<UserId>>,
}

impl Wallet {
    pub(super) fn begin_transition(&mut self, now: u64) {
        self.now = now;
        self.new_texts.clear();
        self.revoked_holders.clear();
    }

    pub(crate) fn add(&mut self, secret: Secret) -> Secret {
        self.secrets.retain(|other| other.text != secret.text);
        let is_similar = |other: &Secret| (other.kind, other.user) == (secret.kind, secret.user);
        if self.secrets.iter().filter(|other| is_similar(other)).count() == KEPT_PER_KIND {
            self.secrets.remove(self.secrets.iter().position(is_similar).unwrap());
        }
        self.new_texts.push(secret.text.clone());
        self.secrets.push(Secret { issued_at: self.now, ..secret.clone() });
        secret
    }

    pub(crate) fn held_by(&self, user: Option<UserId>) -> impl DoubleEndedIterator<Item = &Secret> {
        self.secrets.iter().filter(move |secret| secret.user == user)
    }

    pub(crate) fn latest(&self, user: UserId, kind: SecretKind) -> StepResult<Secret> {
        let secret =
            self.held_by(Some(user)).rfind(|secret| secret.kind == kind && !self.set_aside.contains(&secret.text));
        require(secret.cloned(), &format!("{kind:?}"))
    }

    pub(crate) fn set_aside(&mut self, user: UserId) {
        self.set_aside
            .extend(self.secrets.iter().filter(|secret| secret.user == Some(user)).map(|secret| secret.text.clone()));
    }

    /// Records that the selected secrets from before this transition must never work again.
    pub(crate) fn revoke(&mut self, reason: &'static str, is_selected: impl Fn(&Secret) -> bool) {
        for secret in &mut self.secrets {
            if secret.revoked_by.is_none() && is_selected(secret) && !self.new_texts.contains(&secret.text) {
                secret.revoked_by = Some(reason);
                self.revoked_holders.push(secret.user);
            }
        }
    }

    /// Records the revocations that a change implies, whichever operation made it.
    pub(crate) fn revoke_after_change(&mut self, before: &Facts, after: &Facts, authority: &Authority) {
        self.revoke("its expiry", |secret| secret.issued_at + secret.kind.max_days() * DAY_MS <= after.now);
        for (id, old) in &before.users {
            let reason = match after.users.get(id) {
                None => "the user's deletion",
                Some(new) if new.is_suspended && !old.is_suspended => "the user's suspension",
                Some(new)
                    if new.credentials.password.is_some() && new.credentials.password != old.credentials.password =>
                {
                    "a new password"
                }
                Some(_) => continue,
            };
            self.revoke(reason, |secret| secret.user == Some(*id));
        }
        // A restore brings back a client that had only expired, with its tokens.
        for id in before.clients.keys().filter(|id| !after.clients.contains_key(*id) && !authority.is_clock) {
            self.revoke("the client's deletion", |secret| secret.client == *id);
        }
    }
}
