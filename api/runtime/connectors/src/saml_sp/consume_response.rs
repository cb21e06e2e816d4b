//! Handles a user who returns from a SAML IdP.

use std::sync::Arc;

use raft_store_core::{Freshness, Read as _, View};
use woad_identity::realms::realm::Realm;
use woad_identity_sources::oidc_upstream::{CallbackError, UpstreamLoginState};
use woad_identity_sources::saml_sp::response::VerifiedResponse;
use woad_identity_sources::saml_sp::{identifiers, idps};

use crate::connector::SourceConnector;
use crate::context::{SourceRequestContext, WriteMode};
use crate::oidc_upstream::{UpstreamLoginError, UpstreamLoginOutcome, process_identity};

/// Checks that a verified response belongs to the request that this browser started, and stores the attributes that the
/// IdP asserts.
///
/// # Errors
/// See [`UpstreamLoginError`].
pub async fn handle_response(
    source_context: &SourceRequestContext<'_>,
    connector: &Arc<SourceConnector>,
    realm: &Realm,
    login_state: &UpstreamLoginState,
    response: &VerifiedResponse,
) -> Result<UpstreamLoginOutcome, UpstreamLoginError> {
    let source = connector.source();
    let assertion = &response.assertion;
    let outcome = async {
        response.validate(source, login_state)?;
        let read = |view: &View<'_>| {
            let Some(idp) = idps::find(view, source, &assertion.issuer)? else { return Ok(None) };
            Ok(Some((identifiers::list_received(view, source, &idp, assertion)?, idp, view.now().0)))
        };
        let (received, idp, now_ms) =
            source_context.view(Freshness::Linearizable, read).await?.ok_or(CallbackError::IssuerMismatch)?;
        if identifiers::has_duplicate(&received) {
            source_context
                .transact(source, WriteMode::Commit, |tx, _| identifiers::record_duplicate(tx, source))
                .await?;
        }
        let (mut identity, attributes) =
            identifiers::map_assertion(source, &idp, assertion, &received, login_state.mfa_requested)?;
        match source_context
            .view(Freshness::Linearizable, |view| identifiers::select(view, source, &identity, &received))
            .await?
        {
            Ok(account) => identity.account = account,
            Err(users) => {
                source_context
                    .transact(source, WriteMode::Commit, |tx, _| {
                        identifiers::record_ambiguous(tx, source, &users, &source_context.caller)
                    })
                    .await?;
                return Err(UpstreamLoginError::AmbiguousIdentity);
            }
        }
        process_identity(source_context, connector, realm, identity, attributes, login_state.is_linking, now_ms).await
    };
    connector.record_login(Box::pin(outcome).await)
}
