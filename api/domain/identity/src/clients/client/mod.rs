//! OAuth clients. A client record holds INDIGO IAM's whole client object.

mod assertion;
mod authenticate;
mod certificate;
mod create;
mod end_tokens;
pub(crate) mod former;
mod home_page;
pub(crate) mod jws;
mod key_set;
mod kinds;
mod lifecycle;
mod limits;
pub(crate) mod locks;
mod object;
mod patch;
mod proof_patch;
mod public_key;
mod record;
pub mod registration;
mod request_object;
mod role_audiences;
pub(crate) mod saml;
mod search;
mod secret;
mod start_afresh;
mod uris;
pub(crate) mod used_assertion;

#[cfg(test)]
mod certificate_test;
#[cfg(test)]
mod proof_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, Tx, View};

pub use assertion::{ASSERTION_TYPE, Assertion, AssertionFault, LEEWAY_SECONDS, MAX_ASSERTION_BYTES, MAX_LIFE_SECONDS};
pub use authenticate::{
    AuthenticatedClient, ClientAuthError, FetchedKeys, Presented, Proof, Registered, authenticate, authenticate_once,
    registered,
};
pub use certificate::ClientCertificate;
pub use create::{CreateClientError, Created, NewClient, create};
pub use end_tokens::{end_access_tokens, end_tokens};
pub use home_page::ClientsWithHomePage;
pub(crate) use home_page::with_home_page;
pub use jws::signed_claims;
pub use key_set::{KeySet, KeySetFault, MAX_KEYS};
pub use kinds::{
    AssertionAlg, AuthMethod, CertificateName, CodeChallengeMethod, GrantType, IdTokenAlg, ResponseType, ServedGrant,
};
pub use lifecycle::{
    NoSecretUsed, NoSuchClient, NoSuchClientOr, SecretEnds, delete, has_secret, rotate_secret, set_active, update,
};
pub use object::{ClientObject, object};
pub use patch::{ClientPatch, InvalidClient};
pub(crate) use patch::{ID_TOKEN_ALGS_SINCE, SIGNED_USERINFO_SINCE};
pub use record::{Client, ClientNotBefore, Clients, Trust};
pub use request_object::{RequestObject, RequestObjectFault};
pub(crate) use role_audiences::ClientsWithRoleAudience;
pub use role_audiences::has_unknown_role_audience;
pub use saml::SamlSettings;
pub use search::{ClientOrder, ClientSearch, FoundClient, SearchField};
pub use secret::{ClientSecret, FEWEST_CHOSEN};
pub use start_afresh::start_afresh;
pub use uris::is_redirect as is_redirect_uri;

pub(crate) use lifecycle::drop_client;

use crate::ids::{ClientId, RealmId};
use crate::realm;

/// Maximum number of clients in one page of a listing.
pub const MAX_PAGE: usize = 100;

/// Returns the client with this id.
///
/// # Errors
/// When storage fails.
pub(crate) fn get(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<Option<Stored<Clients>>, Abort> {
    read.get::<Clients>(&(realm.clone(), id.clone()))
}

/// Writes a client's record, and ensures that the key set includes a key for each algorithm that the client uses.
fn put(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, row: &Client) -> Result<(), Abort> {
    for alg in row.chosen_algs()? {
        realm::note_id_token_alg(tx, realm, alg)?;
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Clients>((realm.clone(), id.clone()), row.clone())?;
    Ok(())
}

/// Returns the client's name, which is shown to users whom the client redirects here. It may be empty. `None` if the
/// client does not exist.
///
/// # Errors
/// When storage fails.
pub fn name(read: &impl Read, realm: &RealmId, id: &ClientId) -> Result<Option<String>, Abort> {
    Ok(get(read, realm, id)?.map(|client| client.row.client_name))
}

/// Lists at most `limit` clients of a realm after `after`, ordered by id, and never more than [`MAX_PAGE`].
///
/// # Errors
/// When storage fails.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&ClientId>,
    limit: usize,
) -> Result<Vec<Stored<Clients>>, Abort> {
    let after = after.map(|id| (realm.clone(), id.clone()));
    view.scan::<Clients>(realm, after.as_ref(), limit.min(MAX_PAGE))
}
