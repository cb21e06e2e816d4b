//! Logic shared by the grants that issue tokens for a subject other than the client.

use std::sync::Arc;

use axum::response::Response;
use raft_store_core::{AbortError, Read, Revision, StoreResponse, StoredRecord, Tx, TxDecision};
use woad_connectors::{ConnectorError, UserRefreshError, refresh_user};
use woad_http::{ClientCall, Services};
use woad_identity::clients::client::{AuthenticatedClient, GrantType, registration};
use woad_identity::lifecycle::expiry::LifecycleSubject;
use woad_identity::protocols::oauth::code;
use woad_identity::protocols::oauth::refresh::RefreshToken;
use woad_identity::realms::realm::Realms;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::tokens::grant::GrantSubject;
use woad_identity::tokens::keys::{IdTokenSigner, Signer};
use woad_identity::tokens::token::{IdTokenRequest, TokenPermit, issue, issue_id_token};
use woad_identity::users::user::Users;
use woad_identity::{Caller, RecordKey as _, TxResult};

use super::error::TokenError;
use super::response::IssuedTokens;
use crate::client_auth::{RealmClient, transact_as_client};

/// The keys that sign the access token and the ID token.
pub(super) struct TokenSigners {
    access_token: Arc<Signer>,
    id_token: IdTokenSigner,
}

/// The redeemed credential and the keys that sign its tokens, or the error.
pub(super) type RedeemResult<T> = Result<(T, TokenSigners), TokenError>;

/// Confirms the users behind a credential with their identity sources, and redeems it in one transaction, which also
/// authenticates the client. The tokens are signed after the transaction is on a quorum's disks, and carry its
/// revision.
pub(super) async fn redeem_credential<T: Send, E: Into<TokenError>>(
    services: &Services,
    call: &ClientCall,
    credential: PresentedCredential<'_>,
    redeem: impl Fn(&mut Tx<'_>, &StoredRecord<Realms>, &AuthenticatedClient, &Caller) -> TxResult<T, E> + Send + Sync,
    permit: fn(&T) -> &TokenPermit,
) -> Result<StoreResponse<RedeemResult<T>>, TokenError> {
    refresh_user(services, &call.context, &call.realm, credential).await.map_err(|error| match error {
        UserRefreshError::Connector(ConnectorError::Store(error)) => TokenError::Store(error),
        error => error.into(),
    })?;
    let outcome = transact_as_client(services, call, |tx, authenticated| {
        evaluate(services, tx, call, authenticated, &redeem, permit)
    })
    .await?;
    if let Ok((redeemed, _)) = &outcome.value {
        record_user_token(services, call, permit(redeemed));
    }
    Ok(outcome)
}

/// Counts the token against its user's rate limit, and records the user as active.
pub(super) fn record_user_token(services: &Services, call: &ClientCall, permit: &TokenPermit) {
    if let Some(user) = permit.user() {
        services.count_token(call, user);
        services.activity.record(&call.realm.key, LifecycleSubject::User(user));
    }
}

/// Redeems a client's code or refresh token in the transaction that authenticated the client. If the tokens could not
/// be signed or issued afterwards, nothing is written, and the code or refresh token is not consumed.
pub(super) fn evaluate<T, E: Into<TokenError>>(
    services: &Services,
    tx: &mut Tx<'_>,
    call: &ClientCall,
    (realm, client): &RealmClient,
    redeem: impl FnOnce(&mut Tx<'_>, &StoredRecord<Realms>, &AuthenticatedClient, &Caller) -> TxResult<T, E>,
    permit: fn(&T) -> &TokenPermit,
) -> Result<TxDecision<RedeemResult<T>>, AbortError> {
    let access = services.keys.signer(tx, &realm.key, realm.row.access_token_alg()?)?;
    let signers = match (access, client.id_token_signer(tx, &realm.row, &services.keys)?) {
        (Ok(access), Ok(id)) => TokenSigners { access_token: access, id_token: id },
        (Err(no_key), _) | (_, Err(no_key)) => return Ok(TxDecision::NoWrite(Err(no_key.into()))),
    };
    let caller = Caller::client(client.id(), call.context.client_ip(), call.context.id.as_ref());
    let redeemed = redeem(tx, realm, client, &caller)?;
    let is_granted = matches!(redeemed, TxDecision::Commit(Ok(_)) | TxDecision::NoWrite(Ok(_)));
    let is_use_record_due = is_granted && registration::should_record_use(client.record(), tx.now());
    let use_recorded = is_use_record_due && registration::record_use(tx, realm, client.id())?;
    Ok(match redeemed {
        TxDecision::Commit(Ok(redeemed)) => {
            match check_issuable(services, call, permit(&redeemed), &signers.access_token) {
                Ok(()) => TxDecision::Commit(Ok((redeemed, signers))),
                Err(rejection) => TxDecision::NoWrite(Err(rejection)),
            }
        }
        TxDecision::Commit(Err(error)) => {
            let error: TokenError = error.into();
            if error.find_hook_query().is_some() {
                TxDecision::NoWrite(Err(error))
            } else {
                TxDecision::Commit(Err(error))
            }
        }
        TxDecision::NoWrite(Ok(redeemed)) => {
            match check_issuable(services, call, permit(&redeemed), &signers.access_token) {
                Ok(()) if use_recorded => TxDecision::Commit(Ok((redeemed, signers))),
                check => TxDecision::NoWrite(check.map(|()| (redeemed, signers))),
            }
        }
        TxDecision::NoWrite(Err(error)) => TxDecision::NoWrite(Err(error.into())),
    })
}

/// Checks before the commit that the access token can be issued: if it is too large, the client must not lose its code
/// or refresh token, which count as used once they are committed. The token carries the commit's revision, which is not
/// known yet; the highest revision is used in its place, since none is longer as text.
fn check_issuable(
    services: &Services,
    call: &ClientCall,
    permit: &TokenPermit,
    signer: &Signer,
) -> Result<(), TokenError> {
    // The device grant is exempt from the user's rate limit: a device gives up on any error that RFC 8628 does not
    // define.
    let user = permit.user().filter(|_| call.form.get("grant_type") != Some(GrantType::DeviceCode.name()));
    if let Some(user) = user {
        services.check_user_token_rate(&call.realm.key, user)?;
    }
    issue(permit, signer, [0; 16], Some(Revision(u64::MAX)))?;
    Ok(())
}

/// The subject of issued tokens, for the log.
pub(super) struct LoggedSubject<'a> {
    /// The ID in the tokens' `sub` claim.
    pub(super) sub: String,
    /// The username, if the subject is a user.
    pub(super) name: Option<&'a str>,
}

impl<'a> LoggedSubject<'a> {
    pub(super) fn from_user(user: &'a StoredRecord<Users>) -> Self {
        Self { sub: user.id().to_string(), name: Some(&user.row.user_name) }
    }

    pub(super) fn from_grant_subject(subject: &'a GrantSubject) -> Self {
        match subject {
            GrantSubject::User(user) => Self::from_user(user),
            GrantSubject::Client(subject_client) => Self { sub: subject_client.to_string(), name: None },
        }
    }
}

/// A redeemed grant, for which tokens are to be returned.
pub(super) struct TokenIssuance<'a> {
    pub(super) grant_type: GrantType,
    /// Permission to issue the access token.
    pub(super) permit: &'a TokenPermit,
    /// The subject of the tokens.
    pub(super) subject: LoggedSubject<'a>,
    pub(super) refresh_token: Option<&'a RefreshToken>,
    /// The authorization request's `nonce`, for its first ID token.
    pub(super) nonce: Option<&'a str>,
    /// Whether that ID token includes `auth_time`, the time when the user signed in.
    pub(super) include_auth_time: bool,
    /// The `issued_token_type` of the access token, in the response to a token exchange.
    pub(super) issued_token_type: Option<&'static str>,
}

impl<'a> TokenIssuance<'a> {
    /// Describes the first tokens of a grant that a user authorized.
    pub(super) fn initial(grant: GrantType, redeemed: &'a code::RedeemedGrant) -> Self {
        Self {
            grant_type: grant,
            permit: &redeemed.permit,
            subject: LoggedSubject::from_user(&redeemed.user),
            refresh_token: redeemed.refresh_token.as_ref(),
            nonce: redeemed.nonce.as_deref(),
            include_auth_time: redeemed.auth_time_requested,
            issued_token_type: None,
        }
    }

    /// Signs the tokens, which carry the commit's revision, and builds the response. The last argument is fresh random
    /// bytes, separate for each token.
    pub(super) fn respond(
        &self,
        call: &ClientCall,
        signers: &TokenSigners,
        revision: Revision,
        [access_random, id_random]: [[u8; 16]; 2],
    ) -> Result<Response, TokenError> {
        let prepared = issue(self.permit, &signers.access_token, access_random, Some(revision))?;
        let access_token = prepared.sign(&signers.access_token)?;
        let id_token_request = IdTokenRequest {
            nonce: self.nonce,
            auth_time_requested: self.include_auth_time,
            access_token: &access_token,
        };
        let with_id_token = self.permit.has_id_token();
        let id_token = with_id_token
            .then(|| issue_id_token(self.permit, &id_token_request, &signers.id_token, id_random))
            .transpose()?;
        let issued = IssuedTokens {
            grant_type: self.grant_type,
            prepared_token: &prepared,
            signer: &signers.access_token,
            access_token: &access_token,
            user: Some(&self.subject),
            refresh_token: self.refresh_token,
            id_token: id_token.as_deref(),
            issued_token_type: self.issued_token_type,
        };
        Ok(issued.respond(call))
    }
}
