//! Authentication of the client that sent a request.

use raft_store_core::{Abort, Done, Read, StoreError, Stored, Tx, TxDecision};
use woad_http::{ClientCall, Code, OAuthError, REFUSED_SIGN_IN, Services};
use woad_identity::binding::{self, DpopFault};
use woad_identity::client::{AuthenticatedClient, ClientAuthError, authenticate, authenticate_once};
use woad_identity::realm::{self, Realms};
use woad_identity::refusal::RefusalKind;

/// The reason why a request's client was not authenticated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NoClient {
    /// The client's credentials are wrong, or the client is not allowed to do anything.
    #[error(transparent)]
    Auth(#[from] ClientAuthError),
    /// The client is authenticated, but its DPoP proof is invalid.
    #[error(transparent)]
    Proof(#[from] DpopFault),
    /// The realm was deleted after the host was looked up.
    #[error("realm no longer exists")]
    RealmGone,
}

impl NoClient {
    /// Counts the failure for the realm's audit chain.
    pub(crate) fn note(self, services: &Services, call: &ClientCall) {
        if matches!(self, Self::Proof(_)) {
            return;
        }
        if self != Self::Auth(ClientAuthError::UnknownClient) {
            call.context.names_somebody();
        }
        let subject = if self == Self::Auth(ClientAuthError::UnknownClient) { "" } else { &call.credentials.client_id };
        services.refusals.note(Some(&call.realm.key), RefusalKind::Client, subject, call.context.client());
    }

    /// Converts to an OAuth error. An unknown client and a wrong secret get the same response. An error in the
    /// assertion itself is reported, as it reveals nothing about the client. Suspension is only disclosed after the
    /// secret has been verified.
    ///
    /// An unknown client ID is not logged: it may be a secret in the wrong field, and the sender controls its length.
    pub(crate) fn into_error(self, client_id: &str) -> OAuthError {
        if let Self::Proof(fault) = self {
            return OAuthError::new(Code::InvalidDpopProof, fault.to_string());
        }
        let known = Some(client_id).filter(|_| self != Self::Auth(ClientAuthError::UnknownClient));
        tracing::info!(
            "@type" = REFUSED_SIGN_IN,
            category = "AUTHENTICATION",
            client_id = known,
            reason = %self,
            "client not authenticated"
        );
        match self {
            Self::Auth(ClientAuthError::Suspended) => {
                OAuthError::new(Code::InvalidClient, format!("Client {client_id} is suspended"))
            }
            Self::Auth(ClientAuthError::Assertion(fault)) => OAuthError::new(Code::InvalidClient, fault.to_string()),
            Self::Auth(_) | Self::Proof(_) | Self::RealmGone => {
                OAuthError::new(Code::InvalidClient, "Bad client credentials")
            }
        }
    }
}

/// The realm and the authenticated client of a call.
pub(crate) type Proved = (Stored<Realms>, AuthenticatedClient);

/// Authenticates the call's client in the operation's own view. Rejects single-use credentials.
pub(crate) fn prove(read: &impl Read, call: &ClientCall) -> Result<Result<Proved, NoClient>, Abort> {
    let Some(realm) = realm::get(read, &call.realm.key)? else { return Ok(Err(NoClient::RealmGone)) };
    Ok(match authenticate(read, &realm.key, &call.credentials.presented())? {
        Ok(client) => {
            call.is_of(&realm.row, client.record());
            Ok((realm, client.holding(call.possession())))
        }
        Err(error) => Err(error.into()),
    })
}

/// Authenticates the call's client in a transaction, which records the use of single-use credentials and of the DPoP
/// proof.
fn prove_once(tx: &mut Tx<'_>, call: &ClientCall) -> Result<Result<Proved, NoClient>, Abort> {
    let Some(realm) = realm::get(tx, &call.realm.key)? else { return Ok(Err(NoClient::RealmGone)) };
    let client = match authenticate_once(tx, &realm, &call.credentials.presented())? {
        Ok(client) => client,
        Err(error) => return Ok(Err(error.into())),
    };
    call.is_of(&realm.row, client.record());
    let possession = match call.proof.as_deref().filter(|_| tx.level() >= binding::SINCE) {
        None => Ok(call.possession()),
        Some(Ok(proof)) => proof.take(tx, &realm.key, call.possession())?,
        Some(Err(fault)) => Err(*fault),
    };
    Ok(possession.map(|possession| (realm, client.holding(possession))).map_err(NoClient::from))
}

/// Returns whether this result consumes the credentials that the call presented. An assertion is always consumed. A
/// DPoP proof is consumed only if the request succeeds: otherwise anyone could cause writes by sending proofs in the
/// name of a public client.
fn uses_up<T, E>(call: &ClientCall, answer: &Result<T, E>) -> bool {
    call.credentials.work_once() || (call.works_once() && answer.is_ok())
}

/// Authenticates the call's client and runs an operation in one transaction. Single-use credentials are consumed in
/// that transaction or, if the operation writes nothing, in a second one.
pub(crate) async fn act<T: Send, E: From<NoClient> + Send>(
    services: &Services,
    call: &ClientCall,
    mut operation: impl FnMut(&mut Tx<'_>, &Proved) -> Result<TxDecision<Result<T, E>>, Abort> + Send,
) -> Result<Done<Result<T, E>>, StoreError> {
    let request = call.context.request();
    let mut unused = false;
    let done = services.store.transact(&request, |tx| {
        unused = false;
        let proved = match prove_once(tx, call)? {
            Ok(proved) => proved,
            Err(error) => return Ok(TxDecision::NoWrite(Err(error.into()))),
        };
        let decision = operation(tx, &proved)?;
        unused = matches!(&decision, TxDecision::NoWrite(answer) if uses_up(call, answer));
        Ok(decision)
    });
    let done = done.await?;
    if unused {
        let used = services.store.transact(&request, |tx| {
            Ok(match prove_once(tx, call)? {
                Ok(_) => TxDecision::Commit(Ok(())),
                Err(error) => TxDecision::NoWrite(Err(error)),
            })
        });
        if let Err(error) = used.await?.answer {
            return Ok(Done { answer: Err(error.into()), ..done });
        }
    }
    Ok(done)
}

/// Runs a read-only operation for a client with single-use credentials, which are consumed in the same transaction.
/// Callers box the future, so that other requests do not have to reserve space for it.
pub(crate) async fn look_once<T: Send, E: From<NoClient> + Send>(
    services: &Services,
    call: &ClientCall,
    mut operation: impl FnMut(&Tx<'_>, &Proved) -> Result<Result<T, E>, Abort> + Send,
) -> Result<Done<Result<T, E>>, StoreError> {
    let look = |tx: &mut Tx<'_>| {
        Ok(match prove_once(tx, call)? {
            Ok(proved) => {
                let answer = operation(tx, &proved)?;
                if uses_up(call, &answer) { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) }
            }
            Err(error) => TxDecision::NoWrite(Err(error.into())),
        })
    };
    services.store.transact(&call.context.request(), look).await
}
