//! The token exchange grant.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::error::ExchangeError;
use super::judge::{self, Judge};
use super::policy::ExchangePolicy;
use super::subject::Subject;
use crate::audience::Audience;
use crate::client::{AuthMethod, AuthenticatedClient, GrantType};
use crate::grant::Grant;
use crate::keys::KeyCache;
use crate::realm::Realms;
use crate::refresh::{self, RefreshToken};
use crate::scope::{Granted, Held, Scope, ScopeList};
use crate::token::{self, About, Ask, ExchangedSubject, GrantId, IssueRefused, Permit};
use crate::{Decided, refuse};

/// The scope that requests a refresh token.
pub(super) const OFFLINE: &str = "offline_access";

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
    pub lasting: bool,
    /// The new token's audience.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the grant's ID, used if there is a refresh token.
    pub grant: GrantId,
    /// Fresh random bytes for the refresh token's secret.
    pub secret: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedExchange<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedExchange").field("scopes", &self.scopes).finish_non_exhaustive()
    }
}

/// The result of a token exchange.
#[derive(Clone, Debug)]
pub struct Exchanged {
    /// Permission to issue the access token.
    pub permit: Permit,
    /// The first token of a refresh family, if one was requested.
    pub refresh: Option<RefreshToken>,
    /// The subject of the tokens.
    pub about: About,
    /// The user name, if the subject is a user.
    pub user_name: Option<String>,
}

/// Exchanges a token. Writes only if a refresh token is issued. The caller must issue the tokens at the transaction's
/// revision.
///
/// # Errors
/// Inner: see [`ExchangeError`]; nothing is written then. Outer: when storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    client: &AuthenticatedClient,
    presented: &PresentedExchange<'_>,
) -> Decided<Exchanged, ExchangeError> {
    // Check the client first, so that unauthorized clients cannot use this grant to probe tokens.
    if !client.record().may_use(GrantType::TokenExchange) {
        return refuse(IssueRefused::Grant(GrantType::TokenExchange).into());
    }
    if client.method() == AuthMethod::None {
        return refuse(IssueRefused::PublicClient.into());
    }
    let subject = match Subject::of(tx, realm, keys, presented.subject_token)? {
        Ok(subject) => subject,
        Err(error) => return refuse(error),
    };
    if !client.possession().proves(subject.token.confirmation.as_ref()) {
        return refuse(ExchangeError::Unproven("subject_token"));
    }
    let actors = match subject.actors(tx, realm, keys, client, presented.actor_token)? {
        Ok(actors) => actors,
        Err(error) => return refuse(error),
    };
    let policy = match judge::permitted(tx, realm, &subject.live.client, client.stored())? {
        Ok(policy) => policy,
        Err(error) => return refuse(error),
    };
    let (scopes, lasting) = match scopes(&realm.row.path_scopes, client, &subject, &policy, presented)? {
        Ok(scopes) => scopes,
        Err(error) => return refuse(error),
    };
    let (about, own) = (subject.about(), subject.token.jti.grant);
    // The user's authentication time and methods stay the same, however often a token is exchanged.
    let (auth_time_ms, amr) = subject.token.sign_in();
    let grant = if lasting { Some(presented.grant) } else { own };
    let ask = Ask {
        client,
        subject: token::Subject::Exchanged(ExchangedSubject {
            about: about.clone(),
            grant,
            actors: actors.clone(),
            groups: subject.token.groups(),
            auth_time_ms,
            amr: amr.clone(),
        }),
        grant: GrantType::TokenExchange,
        scopes: Some(&scopes),
        audience: presented.audience,
        expires_in: presented.expires_in,
    };
    let permit = match token::decide(tx, realm, &ask)? {
        Ok(permit) if permit.scopes().is_empty() => return refuse(ExchangeError::NoScope),
        Ok(permit) => permit,
        Err(refused) => return refuse(refused.into()),
    };
    let user_name = subject.live.user.as_ref().map(|user| user.row.user_name.clone());
    let answer = |refresh| Ok(Exchanged { permit: permit.clone(), refresh, about: about.clone(), user_name });
    if !lasting {
        return Ok(TxDecision::NoWrite(answer(None)));
    }
    let (user, service) = match &about {
        About::Person(user) => (user.0.to_vec(), String::new()),
        About::Service(service) => (Vec::new(), service.to_string()),
    };
    let held = Grant {
        client_id: client.id().to_string(),
        user,
        service,
        scope: permit.scopes().to_string(),
        audience: presented.audience.values().to_vec(),
        audience_open: presented.audience.is_open(),
        auth_time_ms: auth_time_ms.unwrap_or_default(),
        amr: amr.iter().map(|amr| amr.stored()).collect(),
        born_revision: tx.revision().0,
        actors,
        sid: String::new(),
        claims: None,
    };
    let refresh = refresh::begin(tx, realm, client, presented.grant, held, presented.secret)?;
    Ok(TxDecision::Commit(answer(Some(refresh))))
}

/// Returns the scopes that the clients and the exchange policy allow for the new token, and whether it comes with a
/// refresh token. The user's scope policies are applied later, as for every token.
fn scopes(
    paths: &[String],
    client: &AuthenticatedClient,
    subject: &Subject,
    policy: &ExchangePolicy,
    presented: &PresentedExchange<'_>,
) -> Result<Result<(ScopeList, bool), ExchangeError>, Abort> {
    let (own, origin) = (client.record().scopes()?, subject.live.client.row.scopes()?);
    let adds = client.record().up_scoping_enabled;
    let judge = Judge {
        own: Held::new(&own, paths),
        origin: Held::new(&origin, paths),
        had: (!adds).then(|| Granted::new(&subject.scopes, paths)),
        policy: policy.scopes()?,
        paths,
    };
    let asked = presented.scopes.filter(|asked| !asked.is_empty());
    let judged: Result<Vec<Scope>, _> = match asked {
        Some(asked) => asked.iter().map(|scope| judge.scope(scope)).collect(),
        // A refresh token is never inherited: this client must request it explicitly.
        None => Ok(subject
            .scopes
            .iter()
            .filter(|scope| scope.as_str() != OFFLINE)
            .filter_map(|one| judge.scope(one).ok())
            .collect()),
    };
    let mut scopes = match judged {
        Ok(scopes) => scopes,
        Err(error) => return Ok(Err(error)),
    };
    let lasting = presented.lasting || scopes.iter().any(|scope| scope.as_str() == OFFLINE);
    if lasting {
        if subject.live.client.key == client.stored().key {
            return Ok(Err(ExchangeError::OwnRefreshToken));
        }
        // A refresh token would outlive the proxy certificate by weeks.
        if subject.token.groups().is_some() {
            return Ok(Err(ExchangeError::OfProxyGroups));
        }
        let offline = Scope::parse(OFFLINE).map_err(|_| Abort::corrupt("scope"))?;
        if !client.record().may_use(GrantType::RefreshToken) || !judge.own.allow(&offline) {
            return Ok(Err(ExchangeError::NoRefreshToken));
        }
        if !scopes.contains(&offline) {
            scopes.push(offline);
        }
    }
    Ok(Ok((scopes.into_iter().collect(), lasting)))
}
