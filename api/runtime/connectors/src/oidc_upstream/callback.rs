//! Handles a user who returns from a provider with an authorization code.

use std::sync::Arc;

use raft_store_core::{Freshness, Read as _, View};
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::credential_holder::PresentedCredential;
use woad_identity::users::user::LinkedIdentity;
use woad_identity_sources::oidc_upstream::{
    self, CallbackError, CallbackParams, LoginDecision, MissingGroupsCause, UnlinkedIdentity, UpstreamIdTokenError,
    UpstreamIdentity, UpstreamLoginState,
};
use woad_identity_sources::{AccountChange, Claims, MappedUser, MappingError, NoAccountReason, SourceAttributes};

use crate::connector::SourceConnector;
use crate::context::{IfNoAccount, SourceRequestContext, WriteMode};
use crate::error::ConnectorError;
use crate::hooks::{HookClient, HookRejection};

/// The outcome for a user who has authenticated at the provider.
pub enum UpstreamLoginOutcome {
    /// The upstream identity is linked to a local account, which is up to date.
    Linked(Box<UpstreamIdentity>),
    /// The upstream identity is not linked to any account, or is to be linked to the account that the user is signed in
    /// to.
    Unlinked(UnlinkedIdentity),
}

/// The reason that a sign-in at an upstream provider failed.
#[derive(Debug, thiserror::Error)]
pub enum UpstreamLoginError {
    /// The response does not belong to the request that this browser started.
    #[error(transparent)]
    InvalidCallback(#[from] CallbackError),
    /// The ID token is invalid.
    #[error(transparent)]
    InvalidIdToken(#[from] UpstreamIdTokenError),
    /// The provider's claims are insufficient.
    #[error(transparent)]
    InsufficientClaims(#[from] MappingError),
    /// The user does not meet the identity source's admission rule.
    #[error("the user does not meet the admission rule")]
    AdmissionRuleNotMet,
    /// The user's directory or endpoint does not list them.
    #[error("the user's directory or endpoint does not list them")]
    NotListed,
    /// The user's identifiers at a SAML IdP belong to different accounts.
    #[error("the identifiers belong to different users: the audit log names the accounts")]
    AmbiguousIdentity,
    /// A registration hook does not admit a new user.
    #[error(transparent)]
    Hook(#[from] HookRejection),
    /// The provider or the store failed.
    #[error(transparent)]
    Connector(#[from] ConnectorError),
}

/// Updates a user's account, or creates it once the realm's registration hooks have admitted them.
async fn upsert_after_hooks(
    source_context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    user: &MappedUser,
    account: &LinkedIdentity,
    read_ms: u64,
) -> Result<AccountChange, UpstreamLoginError> {
    let find_hooks = |view: &View<'_>| oidc_upstream::find_registration_hooks(view, connector.source(), user, account);
    // The caller has just read a linearizable view, so the local one is at least as recent.
    let query = source_context.view(Freshness::Local, find_hooks).await?;
    let mut hooks =
        HookClient::from_parts(source_context.services, source_context.request.clone(), source_context.caller.ip());
    if let Some(query) = &query {
        hooks.ask(query).await?;
    }
    let attributes = hooks.answers().to_attributes();
    let if_no_account = if attributes.is_empty() { IfNoAccount::Create } else { IfNoAccount::CreateWith(&attributes) };
    match (source_context.upsert_user(connector, user, Some(account), if_no_account, read_ms).await, &query) {
        (Err(ConnectorError::HookAttributes(error)), Some(query)) => Err(hooks.reject_attributes(query, &error).into()),
        (upserted, _) => Ok(upserted?.change),
    }
}

/// Stores the attributes that a provider returned for a user, unless the user only wants to link the upstream identity.
pub(crate) async fn process_identity(
    source_context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    realm: &Realm,
    identity: UpstreamIdentity,
    attributes: SourceAttributes,
    is_linking: bool,
    read_ms: u64,
) -> Result<UpstreamLoginOutcome, UpstreamLoginError> {
    let source = connector.source();
    let account = &identity.account;
    let record_missing_groups = |cause| {
        source_context.transact(source, WriteMode::Commit, move |tx, _| {
            oidc_upstream::record_missing_groups(tx, source, account, cause, &source_context.caller)
        })
    };
    let mut user = match connector.mapping.map_user(&attributes) {
        Ok(user) => user,
        Err(error) => {
            if matches!(error, MappingError::GroupOverage(_)) {
                record_missing_groups(MissingGroupsCause::TooManyGroups).await?;
            }
            return Err(error.into());
        }
    };
    if identity.has_partial_profile && !is_linking {
        let has_account = |view: &View<'_>| oidc_upstream::has_account(view, source, &user, account);
        if source_context.view(Freshness::Linearizable, has_account).await? {
            user.keep_stored_profile();
        } else if user.name_and_email().1.is_empty() {
            return Err(ConnectorError::BadResponse("the profile of a new user could not be fetched".to_owned()).into());
        }
    }
    let read = |view: &View<'_>| oidc_upstream::decide_login(view, realm, source, &user, account);
    let mut decision =
        if is_linking { LoginDecision::NoAccount } else { source_context.view(Freshness::Linearizable, read).await? };
    if decision == LoginDecision::LinkedAccount
        && !source_context.confirm_user(&source.realm, PresentedCredential::LinkedAccount(account)).await?
    {
        return Err(UpstreamLoginError::NotListed);
    }
    if decision == LoginDecision::Upsert {
        if !connector.enrich_from_endpoint(&mut user).await? {
            return Err(UpstreamLoginError::NotListed);
        }
        if let AccountChange::Skipped(error) =
            upsert_after_hooks(source_context, connector, &user, account, read_ms).await?
        {
            tracing::info!(realm = %source.realm, manager = %source.id, reason = %error, "no account was created at a first sign-in");
            decision = LoginDecision::NoAccount;
            if error == NoAccountReason::EmailTaken {
                source_context
                    .transact(source, WriteMode::Commit, |tx, _| oidc_upstream::record_email_conflict(tx, source))
                    .await?;
            }
        } else if connector.mapping.is_groups_claim_missing(&attributes) {
            record_missing_groups(MissingGroupsCause::ClaimAbsent).await?;
        }
    }
    match decision {
        _ if !user.active => Err(UpstreamLoginError::AdmissionRuleNotMet),
        LoginDecision::NoAccount => Ok(UpstreamLoginOutcome::Unlinked(UnlinkedIdentity::new(source, &identity, &user))),
        LoginDecision::LinkedAccount | LoginDecision::Upsert => Ok(UpstreamLoginOutcome::Linked(Box::new(identity))),
    }
}

/// Redeems the code of a callback that has been [checked](UpstreamLoginState::validate_callback) against its login
/// state, and stores the attributes that the provider returns.
///
/// # Errors
/// See [`UpstreamLoginError`].
pub async fn handle_callback(
    source_context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    realm: &Realm,
    login_state: &UpstreamLoginState,
    params: CallbackParams<'_>,
    code: &str,
) -> Result<UpstreamLoginOutcome, UpstreamLoginError> {
    let outcome = async {
        let metadata = connector.metadata().await?;
        params.require_issuer(&metadata)?;
        let now_ms = source_context.view(Freshness::Local, |view| Ok(view.now().0)).await?;
        let redirect_uri = oidc_upstream::redirect_uri(realm, connector.source());
        let (identity, _) = connector.exchange_code(&metadata, login_state, code, &redirect_uri, now_ms / 1000).await?;
        let attributes =
            SourceAttributes { claims: Claims::from_json(&identity.claims), ..SourceAttributes::default() };
        process_identity(source_context, connector, realm, identity, attributes, login_state.is_linking, now_ms).await
    };
    connector.record_login(Box::pin(outcome).await)
}

impl SourceConnector {
    /// Records the outcome of an upstream sign-in in the metrics.
    pub(crate) fn record_login(
        &self,
        outcome: Result<UpstreamLoginOutcome, UpstreamLoginError>,
    ) -> Result<UpstreamLoginOutcome, UpstreamLoginError> {
        match &outcome {
            Ok(_) => self.record_outcome("sign_in", "done"),
            Err(UpstreamLoginError::Connector(error)) => self.record_failure("sign_in", error),
            Err(_) => self.record_outcome("sign_in", "refused"),
        }
        outcome
    }
}
