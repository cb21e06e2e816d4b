//! Handlers that set a password, or create a link at which users set their own.

use std::time::Duration;

use raft_store_core::{Stored, Tx};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::Secret;
use woad_admin_api::user::{CreateLink, SetPassword};
use woad_http::{Problem, Unavailable};
use woad_identity::link::{self, LinkKind, MAX_LIFETIME};
use woad_identity::opaque::OpaqueToken;
use woad_identity::password::{self, PasswordHash, check_policy};
use woad_identity::realm::Realms;
use woad_identity::step::{Step, Stop};
use woad_identity::{Caller, DomainError, UserId};

use super::{change, read, realm_of};
use crate::answer::Created;
use crate::call::{Call, ClusterCall};

/// Hashes a password on the password pool. The caller has checked it against the realm's policy.
pub(crate) async fn hash(call: &ClusterCall, Secret(password): &Secret) -> Result<PasswordHash, Problem> {
    let hashed = call.running.services.passwords.hash(password.clone(), call.random()?).await;
    let hashed = hashed.map_err(|error| Problem::from(Unavailable::from(error)))?;
    Ok(hashed.map_err(DomainError::from)?)
}

pub(crate) async fn set(call: Call<SetPassword>) -> Result<(), Problem> {
    let Secret(plain) = &call.body.password;
    let (_, realm) = realm_of(&call).await?;
    read(&call, |_, user| Ok(check_policy(&realm.row, &user.row, plain))).await?.map_err(DomainError::from)?;
    let hash = hash(&call, &call.body.password).await?;
    let set = change(&call, |tx, realm, id| {
        let (realm, by) = (&realm.key, &call.caller);
        let set = if call.body.temporary {
            password::set_temporary(tx, realm, id, &hash, by).step()
        } else {
            password::set(tx, realm, id, &hash, by).step()
        };
        Ok(set?)
    });
    set.await?;
    Ok(())
}

/// A single-use link at which a user sets their password. The URL is a secret: anyone who has it can set the password.
#[derive(Serialize, JsonSchema)]
pub(crate) struct LinkView {
    url: String,
    expires_ms: u64,
}

impl LinkView {
    /// Creates a single-use link to a page of this realm. `token` must be newly generated.
    pub(super) fn make(
        tx: &mut Tx<'_>,
        realm: &Stored<Realms>,
        id: UserId,
        (kind, token, lifetime): (LinkKind, &OpaqueToken, Duration),
        caller: &Caller,
    ) -> Result<Self, Stop<Problem>> {
        let made = link::create(tx, &realm.key, id, kind, (token.hash(), lifetime), caller).step()?;
        let base = woad_identity::discovery::endpoint(&realm.row.issuer, "");
        Ok(Self { url: format!("{base}/link/{}", token.reveal()), expires_ms: made.expires.0 })
    }
}

pub(crate) async fn create_link(call: Call<CreateLink>) -> Result<Created<LinkView>, Problem> {
    let lifetime = call.body.valid_seconds.map_or(MAX_LIFETIME, Duration::from_secs);
    let token = OpaqueToken::from_random(&call.random()?);
    let made = change(&call, |tx, realm, id| {
        LinkView::make(tx, realm, id, (LinkKind::SetPassword, &token, lifetime), &call.caller)
    });
    Ok(Created { location: None, replayed: false, body: made.await?.answer.1 })
}
