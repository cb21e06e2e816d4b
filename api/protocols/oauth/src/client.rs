//! The client behind a request, proved.

use raft_store_core::{Abort, Done, Read, StoreError, Stored, Tx, TxDecision};
use woad_http::{ClientCall, Code, OAuthError, REFUSED_SIGN_IN, Services};
use woad_identity::binding::{self, DpopFault};
use woad_identity::client::{AuthenticatedClient, ClientAuthError, authenticate, authenticate_once};
use woad_identity::realm::{self, Realms};
use woad_identity::refusal::RefusalKind;

/// Why a request has no client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NoClient {
    /// It is not who it says, or may do nothing.
    #[error(transparent)]
    Auth(#[from] ClientAuthError),
    /// It is who it says, but the proof of its key counts for nothing.
    #[error(transparent)]
    Proof(#[from] DpopFault),
    /// The realm is gone since the host was looked up.
    #[error("realm is gone")]
    RealmGone,
}

impl NoClient {
    /// Counts it for the realm's audit chain.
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

    /// An unknown client and a wrong secret get the same answer. A fault of the assertion itself is named, as it says nothing
    /// about the client. That a client is suspended is only said once its secret proved right.
    ///
    /// What was sent as the id of no client is not logged: it may be a secret in the wrong field, and it is as long as
    /// its sender likes.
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

/// Realm and client of a call.
pub(crate) type Proved = (Stored<Realms>, AuthenticatedClient);

/// Realm and client of a call, in the operation's own view. Refuses credentials that work only once.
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

/// The same in a transaction that notes that the credentials were used, where they work only once, and the proof of a key.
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

/// Whether this answer uses up what the call has presented. An assertion always is. A proof of a key is used up only if the request
/// succeeds: otherwise anybody could cause writes by sending proofs in the name of a public client.
fn uses_up<T, E>(call: &ClientCall, answer: &Result<T, E>) -> bool {
    call.credentials.work_once() || (call.works_once() && answer.is_ok())
}

/// Runs an operation of the call's client in one transaction. Credentials that work only once are used up in it; if the
/// operation writes nothing, in a second one.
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

/// Runs an operation that only reads, for credentials that work only once: they are used up in the same transaction. Callers
/// put it on the heap, so that other requests don't have to have room for it.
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
