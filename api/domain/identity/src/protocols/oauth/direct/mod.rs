//! Direct grants, in which the user authenticates at the token endpoint without a browser: with [a
//! password](PresentedPassword) (RFC 6749 §4.3) or [a certificate](PresentedCertificate).
//!
//! There is no consent prompt, so only clients that an administrator has given the grant type can use them.

mod certificate;
mod password;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, Tx};

pub use certificate::{CertificateGrantError, PresentedCertificate, redeem_certificate};
pub use password::{AttemptError, PasswordGrantError, PresentedPassword, begin_password, redeem_password};

use crate::audience::Audience;
use crate::client::{AuthenticatedClient, GrantType};
use crate::code::Redeemed;
use crate::grant::{self, First, FirstUse, Grant, GrantRefused};
use crate::ids::UserId;
use crate::realm::Realms;
use crate::refresh;
use crate::scope::ScopeList;
use crate::session::Amr;
use crate::token::{self, GrantId, GroupLimit, Preview};

/// The parameters of a token request with a direct grant.
#[derive(Clone, Copy)]
pub struct DirectAsk<'a> {
    /// The requested scopes; `None` or empty means all of the client's scopes.
    pub scopes: Option<&'a ScopeList>,
    /// The token's audience.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the grant's ID.
    pub grant: GrantId,
    /// Fresh random bytes for the refresh token's secret.
    pub secret: &'a [u8; 32],
}

impl std::fmt::Debug for DirectAsk<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("DirectAsk").field("scopes", &self.scopes).finish_non_exhaustive()
    }
}

/// The user who has just authenticated, and the method used.
struct Proven {
    user: UserId,
    amr: Amr,
    /// The grant type of the client's request.
    grant: GrantType,
    /// Whether the client may get a refresh token.
    lasting: bool,
    /// The only groups of the user that tokens may include; `None` means all.
    groups: Option<GroupLimit>,
}

/// Creates the grant. It is stored only if a refresh token is issued.
fn give(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    proven: &Proven,
    ask: &DirectAsk<'_>,
) -> Result<Result<Redeemed, GrantRefused>, Abort> {
    let Proven { user, amr, grant, .. } = *proven;
    let preview =
        Preview { client: client.stored(), user: Some(user), grant, scopes: ask.scopes, expires_in: ask.expires_in };
    let scopes: ScopeList = match token::preview(tx, realm, &preview)? {
        Ok(scopes) => {
            scopes.iter().filter(|scope| proven.lasting || scope.as_str() != "offline_access").cloned().collect()
        }
        Err(refused) => return Ok(Err(refused.into())),
    };
    if scopes.is_empty() {
        return Ok(Err(GrantRefused::NoScope));
    }
    let held = Grant {
        client_id: client.id().to_string(),
        user: user.0.to_vec(),
        scope: scopes.to_string(),
        audience: ask.audience.values().to_vec(),
        audience_open: ask.audience.is_open(),
        auth_time_ms: tx.now().0,
        amr: vec![amr.stored()],
        born_revision: tx.revision().0,
        ..Grant::default()
    };
    let groups = proven.groups.as_ref();
    let wanted = FirstUse { grant, audience: ask.audience, expires_in: ask.expires_in, groups };
    let First { permit, user, lasting } = match grant::first(tx, realm, client, (ask.grant, &held), &wanted)? {
        // The scopes may have come from policies for groups that the limit excludes.
        Ok(first) if first.permit.scopes().is_empty() => return Ok(Err(GrantRefused::NoScope)),
        Ok(first) => first,
        Err(refused) => return Ok(Err(refused)),
    };
    let refresh =
        if lasting { Some(refresh::begin(tx, realm, client, ask.grant, held.clone(), ask.secret)?) } else { None };
    Ok(Ok(Redeemed { permit, refresh, grant: held, grant_id: ask.grant, user, nonce: None, auth_time_asked: false }))
}
