//! Finds the user behind a credential before it is redeemed, so that their identity source can be queried first.

use raft_store_core::{Abort, Read, Stored};

use crate::client::{self, registration};
use crate::code::Codes;
use crate::device::DeviceCodes;
use crate::factor::{self, Assertion};
use crate::ids::{ClientId, RealmId, UserId};
use crate::keys::KeyCache;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::token::{self, About};
use crate::user::{self, CertificateIdentity, LinkedIdentity, Users};
use crate::{refresh, session};

/// A credential that is presented for a session, a token, an assertion or an attribute certificate.
#[derive(Clone, Copy)]
pub enum Presented<'a> {
    /// An authorization code.
    Code(&'a str),
    /// A refresh token.
    RefreshToken(&'a str),
    /// An access token, to exchange it.
    AccessToken(&'a str),
    /// A device code. It has a user once it is approved.
    DeviceCode(&'a str),
    /// A verified certificate.
    Certificate(&'a CertificateIdentity),
    /// A passkey's assertion. It has a user only if its signature is valid.
    Passkey(&'a Assertion),
    /// An account that an identity provider has authenticated.
    LinkedAccount(&'a LinkedIdentity),
    /// A browser's session.
    Session(&'a TokenHash),
    /// A password for this user.
    Password(UserId),
    /// The verified credentials of this client.
    Client(&'a ClientId),
}

/// The users whose status decides on a credential.
#[derive(Debug, Default)]
pub struct CredentialHolders {
    /// The user whom it is about.
    pub user: Option<Stored<Users>>,
    /// If it is about a client: see [`external_owners`].
    pub owners: Vec<Stored<Users>>,
}

/// The owners who limit a client's own tokens, and who come from an identity source.
///
/// # Errors
/// When storage fails.
pub fn external_owners(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<Vec<Stored<Users>>, Abort> {
    let mut owners = Vec::new();
    if client::get(read, realm, id)?.is_some_and(|client| !client.row.owner_scope.is_empty()) {
        for owner in registration::accountable_owners(read, realm, id)? {
            owners.extend(user::get(read, realm, owner)?.filter(|owner| owner.row.managed.is_some()));
        }
    }
    Ok(owners)
}

impl Presented<'_> {
    /// The users behind it, if this realm has issued it. It need not be valid any more.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn holders(
        self,
        read: &impl Read,
        realm: &Stored<Realms>,
        keys: &KeyCache,
    ) -> Result<CredentialHolders, Abort> {
        Ok(match self.subject(read, realm, keys)? {
            Some(About::Person(id)) => CredentialHolders { user: user::get(read, &realm.key, id)?, owners: Vec::new() },
            Some(About::Service(id)) => {
                CredentialHolders { user: None, owners: external_owners(read, &realm.key, &id)? }
            }
            None => CredentialHolders::default(),
        })
    }

    fn subject(self, read: &impl Read, realm: &Stored<Realms>, keys: &KeyCache) -> Result<Option<About>, Abort> {
        let id_of = |user: Option<Stored<Users>>| user.map(|user| About::Person(user.key.1));
        let grant = match self {
            Self::Password(user) => return Ok(Some(About::Person(user))),
            Self::Client(id) => return Ok(Some(About::Service(id.clone()))),
            Self::Passkey(assertion) => return Ok(factor::signer_of(read, realm, assertion)?.map(About::Person)),
            Self::Certificate(certificate) => return user::by_certificate(read, &realm.key, certificate).map(id_of),
            Self::LinkedAccount(account) => {
                return user::lookup::by_identity(read, &realm.key, account.identity()).map(id_of);
            }
            Self::Session(hash) => {
                return Ok(session::live(read, &realm.key, hash)?
                    .ok()
                    .map(|session| About::Person(session.user().key.1)));
            }
            Self::DeviceCode(text) => match TokenHash::of_presented(text) {
                Some(hash) => read.get::<DeviceCodes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
            Self::AccessToken(text) => {
                let Ok(token) = token::verify(read, realm, keys, text)? else { return Ok(None) };
                return Ok(Some(
                    token.user.map_or(About::Service(token.service.unwrap_or(token.client)), About::Person),
                ));
            }
            Self::RefreshToken(text) => refresh::family_of(read, &realm.key, text)?.and_then(|family| family.grant),
            Self::Code(text) => match TokenHash::of_presented(text) {
                Some(hash) => read.get::<Codes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
        };
        grant.map(|grant| grant.about()).transpose()
    }
}
