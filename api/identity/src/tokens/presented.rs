//! Finds the user behind a credential before it is redeemed, so that their identity source can be queried first.

use raft_store_core::{Abort, Read, Stored};

use crate::code::Codes;
use crate::device::DeviceCodes;
use crate::factor::{self, Assertion};
use crate::ids::UserId;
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
    /// The verified local password of this user.
    Password(UserId),
}

impl Presented<'_> {
    /// The person, if this realm has issued it. It need not count any more.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn person(
        self,
        read: &impl Read,
        realm: &Stored<Realms>,
        keys: &KeyCache,
    ) -> Result<Option<Stored<Users>>, Abort> {
        let id = self.id(read, realm, keys)?;
        Ok(id.map(|id| user::get(read, &realm.key, id)).transpose()?.flatten())
    }

    fn id(self, read: &impl Read, realm: &Stored<Realms>, keys: &KeyCache) -> Result<Option<UserId>, Abort> {
        let id_of = |user: Option<Stored<Users>>| user.map(|user| user.key.1);
        let grant = match self {
            Self::Password(user) => return Ok(Some(user)),
            Self::Passkey(assertion) => return factor::signer_of(read, realm, assertion),
            Self::Certificate(certificate) => return user::by_certificate(read, &realm.key, certificate).map(id_of),
            Self::LinkedAccount(account) => {
                return user::lookup::by_identity(read, &realm.key, account.identity()).map(id_of);
            }
            Self::Session(hash) => {
                return Ok(session::live(read, &realm.key, hash)?.ok().map(|session| session.user().key.1));
            }
            Self::DeviceCode(text) => match TokenHash::of_presented(text) {
                Some(hash) => read.get::<DeviceCodes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
            Self::AccessToken(text) => return Ok(token::verify(read, realm, keys, text)?.ok().and_then(|it| it.user)),
            Self::RefreshToken(text) => refresh::family_of(read, &realm.key, text)?.and_then(|family| family.grant),
            Self::Code(text) => match TokenHash::of_presented(text) {
                Some(hash) => read.get::<Codes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
        };
        Ok(match grant.map(|grant| grant.about()).transpose()? {
            Some(About::Person(user)) => Some(user),
            Some(About::Service(_)) | None => None,
        })
    }
}
