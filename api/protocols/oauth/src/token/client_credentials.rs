//! The client credentials grant (RFC 6749 §4.4).

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use axum::response::Response;
use raft_store_core::{Abort, Done, Freshness, Read, Request, StoreError, Tx, TxDecision, View};
use woad_connectors::freshen;
use woad_http::{ClientCall, Services};
use woad_identity::ClientId;
use woad_identity::client::GrantType;
use woad_identity::client::registration::{self, use_is_due};
use woad_identity::keys::Signer;
use woad_identity::presented::{Presented, external_owners};
use woad_identity::realm;
use woad_identity::scope::ScopeList;
use woad_identity::token::{Ask, PreparedToken, Subject, decide, issue};

use super::TokenRequest;
use super::error::TokenError;
use super::respond::Issued;
use crate::client::{Proved, look_once, prove};

/// The maximum time that a request waits for its client's last use to be recorded.
const NOTE_WITHIN: Duration = Duration::from_millis(500);

/// The token to sign, its signer, and whether the client's last use must be recorded.
type Decision = (PreparedToken, Arc<Signer>, bool);

/// Decides on the token and finds the signing key, in the view in which the client was authenticated.
fn evaluate(
    services: &Services,
    read: &impl Read,
    (realm, client): &Proved,
    scopes: Option<&ScopeList>,
    asked: &TokenRequest,
    random: [u8; 16],
) -> Result<Result<Decision, TokenError>, Abort> {
    let ask = Ask {
        client,
        subject: Subject::Client,
        grant: GrantType::ClientCredentials,
        scopes,
        audience: &asked.audience,
        expires_in: asked.expires_in,
    };
    let permit = match decide(read, realm, &ask)? {
        Ok(permit) => permit,
        Err(refused) => return Ok(Err(refused.into())),
    };
    let signer = match services.keys.signer(read, &realm.key, realm.row.access_token_alg()?)? {
        Ok(signer) => signer,
        Err(no_key) => return Ok(Err(no_key.into())),
    };
    let due = use_is_due(client.record(), read.now());
    Ok(issue(&permit, &signer, random, None).map(|prepared| (prepared, signer, due)).map_err(TokenError::from))
}

/// Issues a token at the cost of one view and one signature. It writes only once a day, unless the client has
/// single-use credentials or presents a DPoP proof.
pub(super) async fn grant(
    services: &Services,
    call: &ClientCall,
    asked: &TokenRequest,
) -> Result<Response, TokenError> {
    let scopes = call.form.get("scope").map(ScopeList::parse).transpose()?;
    let scopes = scopes.as_ref();
    let random = services.random()?;
    let decided = if call.works_once() {
        let evaluate = |tx: &Tx<'_>, proved: &Proved| evaluate(services, tx, proved, scopes, asked, random);
        Box::pin(confirm_owners(services, call, scopes)).await?;
        Box::pin(look_once(services, call, evaluate)).await?
    } else {
        let (fresh, has_owner_scopes) = (Freshness::Issuing { grace: call.realm.row.grace() }, AtomicBool::new(false));
        let evaluate = |view: &View<'_>, proved: &Proved| {
            has_owner_scopes.store(!proved.1.record().owner_scope.is_empty(), Ordering::Relaxed);
            evaluate(services, view, proved, scopes, asked, random)
        };
        let decided = look(services, call, fresh, evaluate).await?;
        if has_owner_scopes.load(Ordering::Relaxed) && decided.age.is_zero() {
            // Boxed, so that other clients' requests do not reserve space for this future.
            Box::pin(async move {
                Ok::<_, TokenError>(if confirm_owners(services, call, scopes).await? {
                    look(services, call, fresh, evaluate).await?
                } else {
                    decided
                })
            })
            .await?
        } else {
            decided
        }
    };
    let (prepared, signer, due) = decided.answer?;
    if due && decided.age.is_zero() {
        Box::pin(note_use(services, call)).await;
    }
    let token = prepared.sign(&signer)?;
    let issued = Issued {
        grant: GrantType::ClientCredentials,
        prepared: &prepared,
        signer: &signer,
        access_token: &token,
        user: None,
        refresh_token: None,
        id_token: None,
        token_type: None,
    };
    Ok(issued.respond(call))
}

/// Queries the identity sources of an authenticated client's owners. Returns whether any owner has one.
async fn confirm_owners(
    services: &Services,
    call: &ClientCall,
    scopes: Option<&ScopeList>,
) -> Result<bool, TokenError> {
    let scopes = scopes.cloned().unwrap_or_default();
    let Ok(id) = ClientId::parse(&call.credentials.client_id) else { return Ok(false) };
    let is_due = |view: &View<'_>| {
        Ok(!external_owners(view, &call.realm, &id, &scopes)?.is_empty() && prove(view, call)?.is_ok())
    };
    let is_due = services.store.view(&call.context.request(), Freshness::Local, is_due).await?.answer;
    if is_due {
        freshen(services, (&call.context, &call.realm), Presented::Client(&id, &scopes)).await?;
    }
    Ok(is_due)
}

/// Authenticates the client and runs `evaluate` on the state from which tokens are issued.
async fn look<T: Send>(
    services: &Services,
    call: &ClientCall,
    fresh: Freshness,
    evaluate: impl Fn(&View<'_>, &Proved) -> Result<Result<T, TokenError>, Abort> + Send + Sync,
) -> Result<Done<Result<T, TokenError>>, StoreError> {
    let request = call.context.request();
    let decide = |fresh| {
        let look = |view: &View<'_>| match prove(view, call)? {
            Ok(proved) => evaluate(view, &proved),
            Err(error) => Ok(Err(error.into())),
        };
        services.store.view(&request, fresh, look)
    };
    let decided = decide(fresh).await?;
    if decided.answer.is_err() && !decided.age.is_zero() {
        // Without a quorum, tokens are issued from older state for the realm's grace period. But a rejection based on
        // older state may be wrong by now (a new secret, a client created a moment ago), and the client takes it as
        // final. So reject only after a quorum has confirmed the state.
        return decide(Freshness::Linearizable).await;
    }
    Ok(decided)
}

/// Records the client's last use. If that fails, the client still gets its token and the next request tries again.
async fn note_use(services: &Services, call: &ClientCall) {
    let Ok(id) = ClientId::parse(&call.credentials.client_id) else { return };
    let request = Request { within: NOTE_WITHIN, ..call.context.request() };
    let noted = services.store.transact(&request, |tx| {
        let Some(realm) = realm::get(tx, &call.realm.key)? else { return Ok(TxDecision::NoWrite(())) };
        let written = registration::note_use(tx, &realm, &id)?;
        Ok(if written { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
    });
    if let Err(error) = noted.await {
        tracing::debug!(%error, client_id = %id, "failed to record the client's last use");
    }
}
