//! The token exchange grant.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::error::ExchangeError;
use super::policy::ExchangePolicy;
use super::scope_check::{self, ScopeChecker};
use super::subject_token::SubjectToken;
use crate::clients::client::{AuthMethod, AuthenticatedClient, GrantType};
use crate::protocols::oauth::refresh::{self, RefreshToken};
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::Grant;
use crate::tokens::keys::KeyCache;
use crate::tokens::scope::{GrantedScopes, HeldScopes, Scope, ScopeList};
use crate::tokens::token::{
    self, DelegatedSubject, ExchangedSubject, GrantId, IssueTokenError, IssueTokenRequest, TokenPermit,
};
use crate::{TxResult, fail};

/// The scope that requests a refresh token.
pub(super) const OFFLINE_ACCESS: &str = "offline_access";

/// The parameters of a token exchange request.
#[derive(Clone, Copy)]
pub struct PresentedExchange<'a> {
    /// The token to be exchanged, as sent.
    pub subject_token: &'a str,
    /// A token issued to the client, whose subject is to act for the subject token's. If `None`, the client itself is
    /// the actor.
    pub actor_token: Option<&'a str>,
    /// The requested scopes; `None` or empty means those of the subject token that the client may have.
    pub scopes: Option<&'a ScopeList>,
    /// Whether a refresh token is requested. The scope `offline_access` also requests one.
    pub wants_refresh_token: bool,
    /// The new token's audience.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the grant's ID, used if there is a refresh token.
    pub grant_id: GrantId,
    /// Fresh random bytes for the refresh token's secret.
    pub refresh_secret: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedExchange<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedExchange").field("scopes", &self.scopes).finish_non_exhaustive()
    }
}

/// The result of a token exchange.
#[derive(Clone, Debug)]
pub struct ExchangeOutcome {
    /// Permission to issue the access token.
    pub permit: TokenPermit,
    /// The first token of a refresh family, if one was requested.
    pub refresh_token: Option<RefreshToken>,
    /// The subject of the tokens.
    pub subject: DelegatedSubject,
    /// The user name, if the subject is a user.
    pub user_name: Option<String>,
}

/// Exchanges a token. Writes only if a refresh token is issued. The caller must issue the tokens at the transaction's
/// revision.
///
/// # Errors
/// Inner error: see [`ExchangeError`]; nothing is written then. Outer error: when storage fails, or this node is
/// sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    client: &AuthenticatedClient,
    presented: &PresentedExchange<'_>,
) -> TxResult<ExchangeOutcome, ExchangeError> {
    // Check the client first, so that unauthorized clients cannot use this grant to probe tokens.
    if !client.record().allows_grant(GrantType::TokenExchange) {
        return fail(IssueTokenError::GrantTypeNotAllowed(GrantType::TokenExchange).into());
    }
    if client.method() == AuthMethod::None {
        return fail(IssueTokenError::PublicClient.into());
    }
    let subject = match SubjectToken::validate(tx, realm, keys, presented.subject_token)? {
        Ok(subject) => subject,
        Err(error) => return fail(error),
    };
    if !client.possession().satisfies(subject.token.confirmation.as_ref()) {
        return fail(ExchangeError::BindingNotProven("subject_token"));
    }
    let actors = match subject.build_actor_chain(tx, realm, keys, client, presented.actor_token)? {
        Ok(actors) => actors,
        Err(error) => return fail(error),
    };
    let policy = match scope_check::find_permitting_policy(tx, realm, &subject.active.client, client.stored())? {
        Ok(policy) => policy,
        Err(error) => return fail(error),
    };
    let (scopes, with_refresh_token) =
        match resolve_scopes(&realm.row.path_scopes, client, &subject, &policy, presented)? {
            Ok(scopes) => scopes,
            Err(error) => return fail(error),
        };
    let delegated = subject.subject();
    let subject_grant = subject.token.jti.grant_id;
    // The user's authentication time and methods stay the same, however often a token is exchanged.
    let (auth_time_ms, amr) = subject.token.authentication();
    let grant = if with_refresh_token { Some(presented.grant_id) } else { subject_grant };
    let request = IssueTokenRequest {
        client,
        subject: token::TokenSubject::Exchanged(ExchangedSubject {
            subject: delegated.clone(),
            grant_id: grant,
            actors: actors.clone(),
            group_limit: subject.token.group_limit(),
            auth_time_ms,
            amr: amr.clone(),
            upstream_acr: subject.token.upstream_acr().to_owned(),
        }),
        grant_type: GrantType::TokenExchange,
        scopes: Some(&scopes),
        audience: presented.audience,
        expires_in: presented.expires_in,
    };
    let permit = match token::decide(tx, realm, &request)? {
        Ok(permit) if permit.scopes().is_empty() => return fail(ExchangeError::NoScope),
        Ok(permit) => permit,
        Err(issue_error) => return fail(issue_error.into()),
    };
    let user_name = subject.active.user.as_ref().map(|user| user.row.user_name.clone());
    let build_outcome = |refresh_token| {
        Ok(ExchangeOutcome { permit: permit.clone(), refresh_token, subject: delegated.clone(), user_name })
    };
    if !with_refresh_token {
        return Ok(TxDecision::NoWrite(build_outcome(None)));
    }
    let (user, subject_client) = match &delegated {
        DelegatedSubject::User(user) => (user.0.to_vec(), String::new()),
        DelegatedSubject::Client(subject_client) => (Vec::new(), subject_client.to_string()),
    };
    let record = Grant {
        client_id: client.id().to_string(),
        user,
        subject_client,
        scope: permit.scopes().to_string(),
        audience: presented.audience.values().to_vec(),
        audience_open: presented.audience.is_open(),
        auth_time_ms: auth_time_ms.unwrap_or_default(),
        amr: amr.iter().map(|amr| amr.stored()).collect(),
        created_revision: tx.revision().0,
        actors,
        sid: String::new(),
        claims: None,
        upstream_acr: subject.token.upstream_acr().to_owned(),
    };
    let refresh = refresh::create_family(tx, realm, client, presented.grant_id, record, presented.refresh_secret)?;
    Ok(TxDecision::Commit(build_outcome(Some(refresh))))
}

/// Returns the scopes that the clients and the exchange policy allow for the new token, and whether it comes with a
/// refresh token. The user's scope policies are applied later, as for every token.
fn resolve_scopes(
    path_scopes: &[String],
    client: &AuthenticatedClient,
    subject: &SubjectToken,
    policy: &ExchangePolicy,
    presented: &PresentedExchange<'_>,
) -> Result<Result<(ScopeList, bool), ExchangeError>, AbortError> {
    let client_scopes = client.record().scopes()?;
    let origin = subject.active.client.row.scopes()?;
    let can_up_scope = client.record().up_scoping_enabled;
    let checker = ScopeChecker {
        destination: HeldScopes::new(&client_scopes, path_scopes),
        origin: HeldScopes::new(&origin, path_scopes),
        subject_token: (!can_up_scope).then(|| GrantedScopes::new(&subject.scopes, path_scopes)),
        policy: policy.parse_scope_rules()?,
        path_scopes,
    };
    let requested = presented.scopes.filter(|requested| !requested.is_empty());
    let checked: Result<Vec<Scope>, _> = match requested {
        Some(requested) => requested.iter().map(|scope| checker.check(scope)).collect(),
        // A refresh token is never inherited: this client must request it explicitly.
        None => Ok(subject
            .scopes
            .iter()
            .filter(|scope| scope.as_str() != OFFLINE_ACCESS)
            .filter_map(|scope| checker.check(scope).ok())
            .collect()),
    };
    let mut scopes = match checked {
        Ok(scopes) => scopes,
        Err(error) => return Ok(Err(error)),
    };
    let with_refresh_token =
        presented.wants_refresh_token || scopes.iter().any(|scope| scope.as_str() == OFFLINE_ACCESS);
    if with_refresh_token {
        if subject.active.client.key == client.stored().key {
            return Ok(Err(ExchangeError::OwnRefreshToken));
        }
        // A refresh token would outlive the proxy certificate by weeks.
        if subject.token.group_limit().is_some() {
            return Ok(Err(ExchangeError::ProxyGroupLimit));
        }
        let offline = Scope::parse(OFFLINE_ACCESS).map_err(|_| AbortError::corrupt("scope"))?;
        if !client.record().allows_grant(GrantType::RefreshToken) || !checker.destination.allows(&offline) {
            return Ok(Err(ExchangeError::RefreshTokenNotAllowed));
        }
        if !scopes.contains(&offline) {
            scopes.push(offline);
        }
    }
    Ok(Ok((scopes.into_iter().collect(), with_refresh_token)))
}
