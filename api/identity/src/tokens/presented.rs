//! Whom something is about that a client presents for new tokens, before it is redeemed.

use raft_store_core::{Abort, Read, Stored};

use crate::code::Codes;
use crate::ids::UserId;
use crate::keys::KeyCache;
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::refresh;
use crate::token::{self, About};
use crate::user::{self, Users};

/// What a client presents.
#[derive(Clone, Copy)]
pub enum Presented<'a> {
    /// An authorization code.
    Code(&'a str),
    /// A refresh token.
    RefreshToken(&'a str),
    /// An access token, to exchange it.
    AccessToken(&'a str),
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
        let grant = match self {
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
