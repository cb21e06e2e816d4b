//! Logic shared by the grants that issue tokens for a subject other than the client.

use std::sync::Arc;

use axum::response::Response;
use raft_store_core::{Abort, Done, Read, Revision, Stored, Tx, TxDecision};
use woad_connectors::{Fault, NotFresh, freshen};
use woad_http::{ClientCall, Services};
use woad_identity::client::{AuthenticatedClient, GrantType, registration};
use woad_identity::code;
use woad_identity::ending::Whose;
use woad_identity::grant::Behind;
use woad_identity::keys::{IdTokenSigner, Signer};
use woad_identity::presented::Presented;
use woad_identity::realm::Realms;
use woad_identity::refresh::RefreshToken;
use woad_identity::token::{IdTokenAsk, Permit, id_token, issue};
use woad_identity::user::Users;
use woad_identity::{Caller, Decided};

use super::error::TokenError;
use super::respond::Issued;
use crate::client::{Proved, act};

/// The keys that sign the access token and the ID token.
pub(super) struct Signers {
    access: Arc<Signer>,
    id: IdTokenSigner,
}

/// The redeemed credential and the keys that sign its tokens, or the error.
pub(super) type Evaluated<T> = Result<(T, Signers), TokenError>;

/// Confirms the users behind a credential with their identity sources, and redeems it in one transaction, which also
/// authenticates the client. The tokens are signed after the transaction is on a quorum's disks, and carry its
/// revision.
pub(super) async fn take<T: Send, E: Into<TokenError>>(
    services: &Services,
    call: &ClientCall,
    credential: Presented<'_>,
    redeem: impl Fn(&mut Tx<'_>, &Stored<Realms>, &AuthenticatedClient, &Caller) -> Decided<T, E> + Send + Sync,
    permit: fn(&T) -> &Permit,
) -> Result<Done<Evaluated<T>>, TokenError> {
    freshen(services, (&call.context, &call.realm), credential).await.map_err(|error| match error {
        NotFresh::Fault(Fault::Store(error)) => TokenError::Store(error),
        error => error.into(),
    })?;
    let done = act(services, call, |tx, proved| evaluate(services, tx, call, proved, &redeem, permit)).await?;
    if let Ok((redeemed, _)) = &done.answer {
        count(services, call, permit(redeemed));
    }
    Ok(done)
}

/// Counts the token against its user's rate limit, and records the user as active.
pub(super) fn count(services: &Services, call: &ClientCall, permit: &Permit) {
    if let Some(user) = permit.user() {
        services.count_token(call, user);
        services.uses.note(&call.realm.key, Whose::Person(user));
    }
}

/// Redeems a client's code or refresh token in the transaction that authenticated the client. If the tokens could not
/// be signed or issued afterwards, nothing is written, and the code or refresh token is not consumed.
pub(super) fn evaluate<T, E: Into<TokenError>>(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &ClientCall,
    (realm, client): &Proved,
    redeem: impl FnOnce(&mut Tx<'_>, &Stored<Realms>, &AuthenticatedClient, &Caller) -> Decided<T, E>,
    permit: fn(&T) -> &Permit,
) -> Result<TxDecision<Evaluated<T>>, Abort> {
    let access = services.keys.signer(tx, &realm.key, realm.row.access_token_alg()?)?;
    let signers = match (access, services.keys.id_token_signer(tx, &realm.row, client.stored())?) {
        (Ok(access), Ok(id)) => Signers { access, id },
        (Err(no_key), _) | (_, Err(no_key)) => return Ok(TxDecision::NoWrite(Err(no_key.into()))),
    };
    let caller = Caller::client(client.id(), call.context.client(), call.context.id.as_ref());
    let redeemed = redeem(tx, realm, client, &caller)?;
    let given = matches!(redeemed, TxDecision::Commit(Ok(_)) | TxDecision::NoWrite(Ok(_)));
    let due = given && registration::use_is_due(client.record(), tx.now());
    let noted = due && registration::note_use(tx, realm, client.id())?;
    Ok(match redeemed {
        TxDecision::Commit(Ok(redeemed)) => match can_be_issued(services, call, permit(&redeemed), &signers.access) {
            Ok(()) => TxDecision::Commit(Ok((redeemed, signers))),
            Err(refused) => TxDecision::NoWrite(Err(refused)),
        },
        TxDecision::Commit(Err(error)) => TxDecision::Commit(Err(error.into())),
        TxDecision::NoWrite(Ok(redeemed)) => match can_be_issued(services, call, permit(&redeemed), &signers.access) {
            Ok(()) if noted => TxDecision::Commit(Ok((redeemed, signers))),
            can => TxDecision::NoWrite(can.map(|()| (redeemed, signers))),
        },
        TxDecision::NoWrite(Err(error)) => TxDecision::NoWrite(Err(error.into())),
    })
}

/// Checks before the commit that the access token can be issued: if it is too large, the client must not lose its code
/// or refresh token, which count as used once they are committed. The token carries the commit's revision, which is not
/// known yet; the highest revision is used in its place, since none is longer as text.
fn can_be_issued(services: &Services, call: &ClientCall, permit: &Permit, signer: &Signer) -> Result<(), TokenError> {
    // The device grant is exempt from the user's rate limit: a device gives up on any error that RFC 8628 does not
    // define.
    let user = permit.user().filter(|_| call.form.get("grant_type") != Some(GrantType::DeviceCode.name()));
    if let Some(user) = user {
        services.person_may_have_token(&call.realm.key, user)?;
    }
    issue(permit, signer, [0; 16], Some(Revision(u64::MAX)))?;
    Ok(())
}

/// The subject of issued tokens, for the log.
pub(super) struct Whom<'a> {
    /// The ID in the tokens' `sub` claim.
    pub(super) sub: String,
    /// The username, if the subject is a user.
    pub(super) name: Option<&'a str>,
}

impl<'a> Whom<'a> {
    pub(super) fn person(user: &'a Stored<Users>) -> Self {
        Self { sub: user.key.1.to_string(), name: Some(&user.row.user_name) }
    }

    pub(super) fn behind(behind: &'a Behind) -> Self {
        match behind {
            Behind::Person(user) => Self::person(user),
            Behind::Service(service) => Self { sub: service.to_string(), name: None },
        }
    }
}

/// A redeemed grant, for which tokens are to be returned.
pub(super) struct Redeemed<'a> {
    /// The grant type.
    pub(super) grant: GrantType,
    /// Permission to issue the access token.
    pub(super) permit: &'a Permit,
    /// The subject of the tokens.
    pub(super) whom: Whom<'a>,
    /// The refresh token.
    pub(super) refresh_token: Option<&'a RefreshToken>,
    /// The authorization request's `nonce`, for its first ID token.
    pub(super) nonce: Option<&'a str>,
    /// Whether that ID token includes `auth_time`, the time when the user signed in.
    pub(super) auth_time: bool,
    /// The `issued_token_type` of the access token, in the response to a token exchange.
    pub(super) issued_token_type: Option<&'static str>,
}

impl<'a> Redeemed<'a> {
    /// Describes the first tokens of a grant that a user authorized.
    pub(super) fn first(grant: GrantType, of: &'a code::Redeemed) -> Self {
        Self {
            grant,
            permit: &of.permit,
            whom: Whom::person(&of.user),
            refresh_token: of.refresh.as_ref(),
            nonce: of.nonce.as_deref(),
            auth_time: of.auth_time_asked,
            issued_token_type: None,
        }
    }

    /// Signs the tokens, which carry the commit's revision, and builds the response. The last argument is fresh random
    /// bytes, separate for each token.
    pub(super) fn respond(
        &self,
        call: &ClientCall,
        signers: &Signers,
        revision: Revision,
        [of_access, of_id]: [[u8; 16]; 2],
    ) -> Result<Response, TokenError> {
        let prepared = issue(self.permit, &signers.access, of_access, Some(revision))?;
        let access_token = prepared.sign(&signers.access)?;
        let ask = IdTokenAsk { nonce: self.nonce, auth_time: self.auth_time, access_token: &access_token };
        let with_id_token = self.permit.has_id_token();
        let id_token = with_id_token.then(|| id_token(self.permit, &ask, &signers.id, of_id)).transpose()?;
        let issued = Issued {
            grant: self.grant,
            prepared: &prepared,
            signer: &signers.access,
            access_token: &access_token,
            user: Some(&self.whom),
            refresh_token: self.refresh_token,
            id_token: id_token.as_deref(),
            token_type: self.issued_token_type,
        };
        Ok(issued.respond(call))
    }
}
