//! Explains why a token has the scopes it has, using the same evaluation as the real decision.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::issuance_decision::compute_lifetime;
use super::issuance_error::IssueTokenError;
use super::profile::JwtProfile;
use super::roles::seconds_until;
use super::scope_evaluation::{EvaluationInput, ScopeSource, ScopeVerdict, evaluate};
use crate::clients::client::registration::find_document_error;
use crate::clients::client::{Clients, GrantType};
use crate::ids::UserId;
use crate::realms::realm::Realms;
use crate::tokens::scope::{Scope, ScopeList};

/// A hypothetical token request. The client need not be authenticated, because nothing is issued.
#[derive(Clone, Copy, Debug)]
pub struct PreviewRequest<'a> {
    /// The requesting client.
    pub client: &'a StoredRecord<Clients>,
    /// The user who is the subject; `None` for the client's own token.
    pub user: Option<UserId>,
    /// The grant type with which the token would be requested.
    pub grant_type: GrantType,
    /// The requested scopes; none means the client's scopes.
    pub scopes: Option<&'a ScopeList>,
    /// The requested lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
}

/// The verdict on one scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeExplanation {
    /// The scope in canonical form, or as requested if it has no canonical form.
    pub scope: Scope,
    /// The verdict, with its reason.
    pub verdict: ScopeVerdict,
}

/// The outcome that a token request would have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenExplanation {
    /// The token's scopes, or the reason no token would be issued.
    pub outcome: Result<ScopeList, IssueTokenError>,
    /// Every requested scope in order, even if no token would be issued. Empty if the user does not exist.
    pub scopes: Vec<ScopeExplanation>,
    /// The token's JWT profile.
    pub profile: JwtProfile,
    /// The token's lifetime in seconds.
    pub lifetime: u32,
    /// The groups that the access token would contain, in its order and spelling. Tokens of the `iam` profile contain
    /// none.
    pub groups: Vec<String>,
}

fn build_input<'a>(request: &PreviewRequest<'a>) -> Result<EvaluationInput<'a>, AbortError> {
    Ok(EvaluationInput {
        client: request.client,
        auth_method: request.client.row.auth_method()?,
        user: request.user,
        group_limit: None,
        exchanged: request.grant_type == GrantType::TokenExchange,
        subject_client: None,
        grant_type: request.grant_type,
        audiences: &[],
        scopes: ScopeSource::Request(request.scopes),
    })
}

/// Returns the scopes that a token would have. These are shown on the consent page and stored with the grant.
///
/// # Errors
/// Inner error: see [`IssueTokenError`]. Outer error: when storage fails.
pub fn preview_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &PreviewRequest<'_>,
) -> Result<Result<ScopeList, IssueTokenError>, AbortError> {
    if request.client.key.0 != realm.key {
        return Err(AbortError::corrupt("client of another realm"));
    }
    Ok(evaluate(read, realm, &build_input(request)?)?.outcome())
}

/// Explains the result of [`preview_scopes`], and of [`super::decide()`] after it.
///
/// # Errors
/// When storage fails.
pub fn explain(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &PreviewRequest<'_>,
) -> Result<TokenExplanation, AbortError> {
    if request.client.key.0 != realm.key {
        return Err(AbortError::corrupt("client of another realm"));
    }
    let evaluation = evaluate(read, realm, &build_input(request)?)?;
    let outcome = match find_document_error(&realm.row, &request.client.key.1, &request.client.row) {
        Some(error) if request.client.row.active => Err(IssueTokenError::Document(error)),
        _ => evaluation.outcome(),
    };
    let groups = match (&outcome, &evaluation.user) {
        (Ok(scopes), Some(token_user)) => token_user.token_group_names(scopes, evaluation.profile),
        _ => Vec::new(),
    };
    Ok(TokenExplanation {
        outcome,
        profile: evaluation.profile,
        lifetime: compute_lifetime(&request.client.row, &realm.row, request.expires_in)
            .min(seconds_until(evaluation.access_expiry, read.now())),
        groups,
        scopes: evaluation.scopes.into_iter().map(|(scope, verdict)| ScopeExplanation { scope, verdict }).collect(),
    })
}
