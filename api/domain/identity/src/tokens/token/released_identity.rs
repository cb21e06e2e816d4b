//! Admits a user to a client that gets their basic attributes instead of a token.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::Value;

use super::issuance_error::IssueTokenError;
use super::profile::JwtProfile;
use super::scope_evaluation::{EvaluationInput, ScopeSource, evaluate};
use super::user_claims::GROUPS;
use crate::clients::client::{Clients, GrantType};
use crate::ids::UserId;
use crate::realms::realm::Realms;
use crate::tokens::scope::ScopeList;

/// The attributes of a user that a client's scopes and the scope policies release.
pub(crate) struct ReleasedIdentity {
    /// The scopes that released the attributes: a subset of `profile`, `email` and `groups`.
    pub(crate) scopes: ScopeList,
    /// The ID by which the client knows the user.
    pub(crate) subject: UserId,
    pub(crate) user_name: Option<String>,
    pub(crate) name: Option<String>,
    pub(crate) verified_email: Option<String>,
    /// The full names of the user's groups.
    pub(crate) groups: Vec<String>,
}

/// Runs the checks of an authorization request for the client's default scopes: the user's status and required actions,
/// access to the client, and the scope policies. The caller must check the session and its authentication strength.
pub(crate) fn release_identity(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    user: UserId,
) -> Result<Result<ReleasedIdentity, IssueTokenError>, AbortError> {
    let input = EvaluationInput {
        client,
        auth_method: client.row.auth_method()?,
        user: Some(user),
        group_limit: None,
        exchanged: false,
        subject_client: None,
        grant_type: GrantType::AuthorizationCode,
        audiences: &[],
        scopes: ScopeSource::Request(None),
    };
    let evaluation = evaluate(read, realm, &input)?;
    let granted = match evaluation.outcome() {
        Ok(granted) => granted,
        Err(error) => return Ok(Err(error)),
    };
    let Some(user) = evaluation.user else { return Ok(Err(IssueTokenError::UserNotFound)) };
    let user = user.in_sector(read, realm, &client.row.pairwise_sector)?;
    let scopes: ScopeList =
        granted.iter().filter(|scope| ["profile", "email", GROUPS].contains(&scope.as_str())).cloned().collect();
    let claims = user.token_claims(&scopes, JwtProfile::Wlcg);
    let text = |name: &str| claims.get(name).and_then(Value::as_str).map(str::to_owned);
    let groups = claims.get(GROUPS).and_then(Value::as_array).into_iter().flatten();
    Ok(Ok(ReleasedIdentity {
        subject: user.subject(),
        user_name: text("preferred_username"),
        name: text("name"),
        verified_email: text("email").filter(|_| claims.get("email_verified") == Some(&Value::Bool(true))),
        groups: groups.filter_map(Value::as_str).map(str::to_owned).collect(),
        scopes,
    }))
}
