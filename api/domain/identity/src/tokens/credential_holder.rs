//! Finds the user that a credential belongs to before it is redeemed, so that their identity source can be queried
//! first.

use raft_store_core::{AbortError, Read, StoredRecord};

use crate::authentication::factor::{self, Assertion};
use crate::authentication::session;
use crate::clients::client::{self, registration};
use crate::ids::{ClientId, UserId};
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::code::Codes;
use crate::protocols::oauth::device::DeviceCodes;
use crate::protocols::oauth::refresh;
use crate::realms::realm::Realms;
use crate::tokens::keys::KeyCache;
use crate::tokens::scope::{HeldScopes, ScopeList};
use crate::tokens::token::{self, DelegatedSubject};
use crate::users::user::{self, CertificateIdentity, LinkedIdentity, Users};

/// A credential that is presented for a session, a token, an assertion or an attribute certificate.
#[derive(Clone, Copy)]
pub enum PresentedCredential<'a> {
    /// An authorization code.
    Code(&'a str),
    /// A refresh token that is to be redeemed.
    RefreshToken(&'a str),
    /// An access token that is to be exchanged.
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
    /// The verified credentials of this client, with the scopes that it requests.
    Client(&'a ClientId, &'a ScopeList),
}

/// The users whose status determines whether a credential is accepted.
#[derive(Debug, Default)]
pub struct CredentialHolders {
    /// The user who is the credential's subject.
    pub user: Option<StoredRecord<Users>>,
    /// The client's owners, if the subject is a client; see [`list_external_owners`].
    pub owners: Vec<StoredRecord<Users>>,
}

/// Lists the owners who come from an identity source and whose status limits the client's own token with these scopes.
/// There are none if an administrator granted all of the scopes.
///
/// # Errors
/// When storage fails.
pub fn list_external_owners(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    scopes: &ScopeList,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let Some(client) = client::get(read, &realm.key, id)?.filter(|client| !client.row.owner_scope.is_empty()) else {
        return Ok(Vec::new());
    };
    let exempt = client.row.scopes_by_origin()?.1;
    let mut owners = Vec::new();
    let exempt = HeldScopes::new(&exempt, &realm.row.path_scopes);
    if scopes.is_empty() || !scopes.iter().all(|scope| exempt.allows(scope)) {
        for owner in registration::list_accountable_owners(read, &realm.key, id)? {
            owners.extend(user::get(read, &realm.key, owner)?.filter(|owner| owner.row.managed.is_some()));
        }
    }
    Ok(owners)
}

impl PresentedCredential<'_> {
    /// Finds the users that the credential belongs to, if this realm issued it. The credential need not be valid any
    /// more.
    ///
    /// # Errors
    /// When storage fails, or this node is sealed.
    pub fn find_holders(
        self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        keys: &KeyCache,
    ) -> Result<CredentialHolders, AbortError> {
        let from_user = |user| CredentialHolders { user, owners: Vec::new() };
        let from_user_id =
            |id: Option<UserId>| id.map_or(Ok(None), |id| user::get(read, &realm.key, id)).map(from_user);
        let from_client = |id: &ClientId, scopes: &ScopeList| {
            list_external_owners(read, realm, id, scopes).map(|owners| CredentialHolders { user: None, owners })
        };
        let grant = match self {
            Self::Password(user) => return from_user_id(Some(user)),
            Self::Client(id, scopes) => return from_client(id, scopes),
            Self::Passkey(assertion) => return from_user_id(factor::find_signer(read, realm, assertion)?),
            Self::Certificate(certificate) => {
                return user::find_by_certificate(read, &realm.key, certificate).map(from_user);
            }
            Self::LinkedAccount(account) => {
                return user::lookup::find_by_identity(read, &realm.key, account.identity_key()).map(from_user);
            }
            Self::Session(hash) => {
                return from_user_id(
                    session::validate_ignoring_blockers(read, &realm.key, hash)?
                        .ok()
                        .map(|session| session.user().key.1),
                );
            }
            Self::AccessToken(text) => {
                return match token::verify(read, realm, keys, text)? {
                    Ok(token) if token.user.is_none() => {
                        from_client(token.subject_client.as_ref().unwrap_or(&token.client), &token.claims.scopes())
                    }
                    token => from_user_id(token.ok().and_then(|token| token.user)),
                };
            }
            Self::DeviceCode(text) => match TokenHash::from_presented(text) {
                Some(hash) => read.get::<DeviceCodes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
            Self::RefreshToken(text) => refresh::find_family(read, &realm.key, text)?.and_then(|family| family.grant),
            Self::Code(text) => match TokenHash::from_presented(text) {
                Some(hash) => read.get::<Codes>(&(realm.key.clone(), hash))?.and_then(|code| code.row.grant),
                None => None,
            },
        };
        let Some(grant) = grant else { return Ok(CredentialHolders::default()) };
        match grant.subject()? {
            DelegatedSubject::User(user) => from_user_id(Some(user)),
            DelegatedSubject::Client(id) => from_client(&id, &ScopeList::parse(&grant.scope).unwrap_or_default()),
        }
    }
}
