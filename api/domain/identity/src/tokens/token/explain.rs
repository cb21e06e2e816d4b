//! Explains why a token has the scopes it has, using the same evaluation as the real decision.

use raft_store_core::{Abort, Read, Stored};

use super::decide::{IssueRefused, lifetime};
use super::judge::{Asked, Case, Verdict, judge};
use super::profile::Profile;
use crate::client::{Clients, GrantType};
use crate::ids::UserId;
use crate::realm::Realms;
use crate::scope::{Scope, ScopeList};

/// A hypothetical token request. The client need not be authenticated, because nothing is issued.
#[derive(Clone, Copy, Debug)]
pub struct Preview<'a> {
    /// The requesting client.
    pub client: &'a Stored<Clients>,
    /// The user who is the subject; `None` for the client's own token.
    pub user: Option<UserId>,
    /// The grant type.
    pub grant: GrantType,
    /// The requested scopes; none means the client's scopes.
    pub scopes: Option<&'a ScopeList>,
    /// The requested lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
}

/// The verdict on one scope.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeExplained {
    /// The scope in canonical form, or as requested if it has none.
    pub scope: Scope,
    /// The verdict, with its reason.
    pub verdict: Verdict,
}

/// The outcome that a token request would have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explanation {
    /// The token's scopes, or the reason no token would be issued.
    pub outcome: Result<ScopeList, IssueRefused>,
    /// Every requested scope in order, even if no token would be issued. Empty if the user does not exist.
    pub scopes: Vec<ScopeExplained>,
    /// The token's JWT profile.
    pub profile: Profile,
    /// The token's lifetime in seconds.
    pub lifetime: u32,
    /// The groups that the access token would contain, in its order and spelling. Tokens of the `iam` profile contain
    /// none.
    pub groups: Vec<String>,
}

fn case<'a>(ask: &Preview<'a>) -> Result<Case<'a>, Abort> {
    Ok(Case {
        client: ask.client,
        method: ask.client.row.auth_method()?,
        user: ask.user,
        groups: None,
        exchanged: ask.grant == GrantType::TokenExchange,
        service: None,
        grant: ask.grant,
        asked: Asked::Request(ask.scopes),
    })
}

/// Returns the scopes that a token would have. These are shown on the consent page and stored with the grant.
///
/// # Errors
/// Inner: see [`IssueRefused`]. Outer: when storage fails.
pub fn preview(
    read: &impl Read,
    realm: &Stored<Realms>,
    ask: &Preview<'_>,
) -> Result<Result<ScopeList, IssueRefused>, Abort> {
    if ask.client.key.0 != realm.key {
        return Err(Abort::corrupt("client of another realm"));
    }
    Ok(judge(read, realm, &case(ask)?)?.scopes())
}

/// Explains the result of [`preview`], and of [`super::decide`] after it.
///
/// # Errors
/// When storage fails.
pub fn explain(read: &impl Read, realm: &Stored<Realms>, ask: &Preview<'_>) -> Result<Explanation, Abort> {
    if ask.client.key.0 != realm.key {
        return Err(Abort::corrupt("client of another realm"));
    }
    let judged = judge(read, realm, &case(ask)?)?;
    let outcome = judged.scopes();
    let groups = match (&outcome, &judged.person) {
        (Ok(scopes), Some(person)) => person.named_groups(scopes, judged.profile),
        _ => Vec::new(),
    };
    Ok(Explanation {
        outcome,
        profile: judged.profile,
        lifetime: lifetime(&ask.client.row, &realm.row, ask.expires_in),
        groups,
        scopes: judged.scopes.into_iter().map(|(scope, verdict)| ScopeExplained { scope, verdict }).collect(),
    })
}
