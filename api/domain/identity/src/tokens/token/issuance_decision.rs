//! The single place that decides whether a token with these scopes may be issued to this client for this user now.

use raft_store_core::{AbortError, ClusterLevel, Read, Revision, StoredRecord, Timestamp};

use super::custom_claims::{ClaimSubject, CustomClaimValues};
use super::group_limit::GroupLimit;
use super::issuance_error::IssueTokenError;
use super::jti::{GrantId, Jti};
use super::profile::JwtProfile;
use super::roles::{TokenRoles, seconds_until};
use super::rule_checks::check_rules;
use super::scope_evaluation::{EvaluationInput, OPENID, ScopeSource, evaluate};
use super::subject::{DelegatedSubject, ExchangedSubject, TokenSubject};
use super::user_claims::TokenUser;
use crate::access::NO_EXPIRY;
use crate::authentication::hook::{self, TokenRequestFacts};
use crate::authentication::session::{Acr, Amr};
use crate::authentication::sign_in_rule::RuleTarget;
use crate::clients::client::{AuthMethod, AuthenticatedClient, Client, Clients, GrantType};
use crate::ids::{ClientId, UserId};
use crate::realms::realm::{Realm, Realms, RestoreMark};
use crate::restore::{self, IncarnationTag};
use crate::tokens::audience::Audience;
use crate::tokens::scope::{ClaimDestinations, ScopeList};
use crate::tokens::sender_constraint::Confirmation;
use crate::users::access_blocker::AccessMethod;
use crate::{RecordKey as _, access};

/// A request to issue an access token.
#[derive(Clone, Debug)]
pub struct IssueTokenRequest<'a> {
    /// The requesting client.
    pub client: &'a AuthenticatedClient,
    /// The token's subject.
    pub subject: TokenSubject,
    /// The grant type of the request.
    pub grant_type: GrantType,
    /// The scopes. For a client's own token, these are the requested scopes, and none stands for the defaults of
    /// [`crate::tokens::scope::check_requested`]. For a user's token, they are the scopes of the grant (see
    /// [`super::preview_scopes`]), and an empty list means no scopes at all.
    pub scopes: Option<&'a ScopeList>,
    /// The token's audience.
    pub audience: &'a Audience,
    /// The requested lifetime in seconds (see [`parse_expires_in`]). It can only shorten the default.
    pub expires_in: Option<u32>,
}

/// The time at which a token is issued, and the revision of the state that it is issued from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct IssuePoint {
    pub(super) now: Timestamp,
    pub(super) revision: Revision,
}

impl IssuePoint {
    pub(super) fn of(read: &dyn Read) -> Self {
        Self { now: read.now(), revision: read.revision() }
    }
}

/// The decision that a token may be issued, valid for one state and time. Only [`decide`] creates it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TokenPermit {
    pub(super) issuer: String,
    pub(super) client: ClientId,
    pub(super) login: Option<UserLogin>,
    pub(super) exchanged_subject: Option<ExchangedSubject>,
    pub(super) grant_id: Option<GrantId>,
    pub(super) group_limit: Option<GroupLimit>,
    /// The user's roles in the audience and, for the ID token, in the client.
    pub(super) roles: TokenRoles,
    pub(super) custom_claims: CustomClaimValues,
    pub(super) scopes: ScopeList,
    pub(super) audience: Audience,
    pub(super) lifetime: u32,
    pub(super) profile: JwtProfile,
    pub(super) nbf_offset: Option<u32>,
    pub(super) include_authn_info: bool,
    pub(super) id_token_lifetime: u32,
    pub(super) require_auth_time: bool,
    /// Whether the access token follows RFC 9068.
    pub(super) rfc9068: bool,
    /// The ID token's `sid`; empty if the claim is omitted.
    pub(super) sid: String,
    pub(super) claim_destinations: Option<Box<ClaimDestinations>>,
    /// The key or certificate that the access token is bound to.
    pub(super) confirmation: Option<Confirmation>,
    /// The sector of the tokens' pairwise subject; empty if they have the user's real ID.
    pub(super) sector: String,
    pub(super) issue_point: IssuePoint,
    pub(super) level: ClusterLevel,
    pub(super) incarnation_tag: Option<IncarnationTag>,
    pub(super) restore_mark: Option<RestoreMark>,
}

impl TokenPermit {
    /// Builds the ID of a token that is issued at a revision of the cluster.
    pub(super) fn build_jti(&self, revision: Revision, grant_id: Option<GrantId>, random: [u8; 16]) -> Jti {
        let random = self.incarnation_tag.as_ref().map_or(random, |tag| tag.apply(random));
        let jti = Jti { revision, grant_id, random };
        self.restore_mark.map_or(jti, |mark| mark.apply(jti))
    }
}

/// The user who is a token's subject, and how they signed in, as far as it is known.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct UserLogin {
    pub(super) user: TokenUser,
    pub(super) auth_time_ms: Option<u64>,
    pub(super) amr: Vec<Amr>,
    upstream_acr: String,
}

impl TokenSubject {
    const fn user(&self) -> Option<UserId> {
        match self {
            Self::User(subject) => Some(subject.user),
            Self::Exchanged(ExchangedSubject { subject: DelegatedSubject::User(user), .. }) => Some(*user),
            Self::Client | Self::Exchanged(_) => None,
        }
    }

    const fn group_limit(&self) -> Option<&GroupLimit> {
        match self {
            Self::Client => None,
            Self::User(subject) => subject.group_limit.as_ref(),
            Self::Exchanged(subject) => subject.group_limit.as_ref(),
        }
    }

    const fn grant_id(&self) -> Option<GrantId> {
        match self {
            Self::Client => None,
            Self::User(subject) => Some(subject.grant_id),
            Self::Exchanged(subject) => subject.grant_id,
        }
    }

    fn to_login(&self, token_user: TokenUser) -> UserLogin {
        match self {
            Self::User(subject) => UserLogin {
                user: token_user,
                auth_time_ms: Some(subject.auth_time_ms).filter(|time| *time != 0),
                amr: subject.amr.clone(),
                upstream_acr: subject.upstream_acr.clone(),
            },
            Self::Exchanged(subject) => UserLogin {
                user: token_user,
                auth_time_ms: subject.auth_time_ms,
                amr: subject.amr.clone(),
                upstream_acr: subject.upstream_acr.clone(),
            },
            Self::Client => {
                UserLogin { user: token_user, auth_time_ms: None, amr: Vec::new(), upstream_acr: String::new() }
            }
        }
    }
}

impl UserLogin {
    /// Returns when the user authenticated, in seconds since the epoch.
    pub(super) fn auth_time(&self) -> Option<u64> {
        self.auth_time_ms.map(|auth_time_ms| Timestamp(auth_time_ms).seconds())
    }

    /// Returns the `acr` claim.
    pub(super) fn acr(&self) -> Option<&str> {
        Acr::claim_value(&self.amr, &self.upstream_acr)
    }

    fn to_claim_subject<'a>(&'a self, roles: &'a TokenRoles) -> ClaimSubject<'a> {
        ClaimSubject { user: &self.user, amr: &self.amr, acr: self.acr(), roles: Some(roles) }
    }

    /// Returns the `amr` claim.
    pub(super) fn amr(&self) -> Vec<&'static str> {
        self.amr.iter().map(|amr| amr.name()).collect()
    }
}

impl TokenPermit {
    /// Sets the session ID for the ID token; empty means none.
    pub(crate) fn with_sid(self, sid: &str) -> Self {
        Self { sid: sid.to_owned(), ..self }
    }

    /// Sets the claims that were requested for the ID token.
    pub(crate) fn with_claims(self, claims: Option<Box<ClaimDestinations>>) -> Self {
        Self { claim_destinations: claims, ..self }
    }

    /// Returns the granted scopes.
    #[must_use]
    pub const fn scopes(&self) -> &ScopeList {
        &self.scopes
    }

    /// Returns the user who is the token's subject, or `None` if the subject is a client.
    #[must_use]
    pub fn user(&self) -> Option<UserId> {
        self.login.as_ref().map(|login| login.user.id())
    }

    /// Returns whether an ID token is issued too: the subject is a user and `openid` was granted.
    #[must_use]
    pub fn has_id_token(&self) -> bool {
        self.login.is_some() && self.scopes.has(OPENID)
    }
}

/// `expires_in` is not a positive number of seconds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expires_in is not a positive number of seconds")]
pub struct InvalidExpiresInError;

/// Parses the `expires_in` parameter, a positive decimal number.
///
/// # Errors
/// When it is anything else.
pub fn parse_expires_in(text: &str) -> Result<u32, InvalidExpiresInError> {
    if text.is_empty() || text.len() > 10 || !text.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(InvalidExpiresInError);
    }
    let seconds: u64 = text.parse().map_err(|_| InvalidExpiresInError)?;
    // A value too large for the type exceeds every lifetime, and the parameter can only shorten it.
    if seconds == 0 { Err(InvalidExpiresInError) } else { Ok(u32::try_from(seconds).unwrap_or(u32::MAX)) }
}

/// Computes an access token's lifetime in seconds.
pub(super) fn compute_lifetime(client: &Client, realm: &Realm, expires_in: Option<u32>) -> u32 {
    let configured = match client.access_token_validity_seconds {
        0 => realm.access_token_seconds,
        seconds => seconds,
    };
    configured.min(realm.max_access_token_seconds).min(expires_in.unwrap_or(u32::MAX))
}

/// Decides whether a token may be issued. `realm` and the client must come from the same `read`.
///
/// For a user's token, the caller must check that the session and the grant are still valid.
///
/// # Errors
/// Inner error: see [`IssueTokenError`]. Outer error: when storage fails.
pub fn decide(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &IssueTokenRequest<'_>,
) -> Result<Result<TokenPermit, IssueTokenError>, AbortError> {
    decide_at(read, realm, request, IssuePoint::of(read))
}

/// Decides like [`decide`]. `issue_point` is only copied into the permit, so the rest of the permit can be cached.
pub(super) fn decide_at(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &IssueTokenRequest<'_>,
    issue_point: IssuePoint,
) -> Result<Result<TokenPermit, IssueTokenError>, AbortError> {
    let terms = DecisionInput {
        issue_point,
        client: request.client.stored(),
        auth_method: request.client.method(),
        subject: &request.subject,
        grant_type: request.grant_type,
        scopes: request.scopes,
        audience: request.audience,
        expires_in: request.expires_in,
    };
    let decision = decide_with(read, realm, &terms)?.and_then(|permit| {
        Ok(TokenPermit { confirmation: request.client.possession().binding_for(request.client.record())?, ..permit })
    });
    apply_hooks(read, realm, request, decision)
}

/// The inputs of a decision. The client need not be authenticated.
pub(super) struct DecisionInput<'a> {
    pub(super) issue_point: IssuePoint,
    pub(super) client: &'a StoredRecord<Clients>,
    pub(super) auth_method: AuthMethod,
    pub(super) subject: &'a TokenSubject,
    pub(super) grant_type: GrantType,
    pub(super) scopes: Option<&'a ScopeList>,
    pub(super) audience: &'a Audience,
    pub(super) expires_in: Option<u32>,
}

/// Decides like [`decide`], without hooks. Unless the client is authenticated, the result must not be used to sign anything.
pub(super) fn decide_with(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &DecisionInput<'_>,
) -> Result<Result<TokenPermit, IssueTokenError>, AbortError> {
    let client = &request.client.row;
    let settings = &realm.row;
    if request.client.key.0 != realm.key {
        return Err(AbortError::corrupt("client of another realm"));
    }
    let user = request.subject.user();
    let exchanged = match request.subject {
        TokenSubject::Exchanged(subject) => Some(subject),
        TokenSubject::Client | TokenSubject::User(_) => None,
    };
    let no_scopes = ScopeList::default();
    let granted = request.scopes.unwrap_or(&no_scopes);
    let (source, audience) = match request.subject {
        TokenSubject::Client => {
            (ScopeSource::Request(request.scopes), client.audience_for_request(request.audience, request.scopes))
        }
        TokenSubject::User(_) | TokenSubject::Exchanged(_) => {
            (ScopeSource::Grant(granted), client.audience_for_scopes(request.audience, |scope| granted.has(scope)))
        }
    };
    let input = EvaluationInput {
        client: request.client,
        auth_method: request.auth_method,
        user,
        group_limit: request.subject.group_limit(),
        exchanged: exchanged.is_some(),
        subject_client: request.subject.other_client(),
        grant_type: request.grant_type,
        audiences: audience.values(),
        scopes: source,
    };
    let evaluation = evaluate(read, realm, &input)?;
    let scopes = match evaluation.outcome() {
        Ok(scopes) => scopes,
        Err(error) => return Ok(Err(error)),
    };
    let target = RuleTarget { client: request.client, audiences: audience.values(), scopes: &scopes };
    if let Some(error) = check_rules(read, realm, request.subject, target)? {
        return Ok(Err(error));
    }
    let token_user =
        evaluation.user.map(|token_user| token_user.in_sector(read, realm, &client.pairwise_sector)).transpose()?;
    let sector = if token_user.is_some() { client.pairwise_sector.clone() } else { String::new() };
    let signed_in = token_user.map(|token_user| request.subject.to_login(token_user));
    if signed_in.as_ref().is_some_and(|login| !Amr::is_multi_factor(&login.amr))
        && access::requires_second_factor(read, request.client, &audience)?
    {
        return Ok(Err(IssueTokenError::SecondFactorRequired));
    }
    let applications = audience.values().iter().map(String::as_str).chain([request.client.client_id().as_str()]);
    let roles = signed_in
        .as_ref()
        .map(|login| TokenRoles::load(read, request.client, &login.user, evaluation.profile, applications));
    let roles = roles.transpose()?.unwrap_or_default();
    if let Some(login) = signed_in.as_ref().filter(|login| !roles.is_empty() && !Amr::is_multi_factor(&login.amr))
        && access::roles_require_second_factor(read, realm, login.user.id())?
    {
        return Ok(Err(IssueTokenError::SecondFactorRequired));
    }
    let subject = signed_in.as_ref().map(|login| login.to_claim_subject(&roles));
    let mut custom_claims = match CustomClaimValues::evaluate(read, realm, request.client, &scopes, subject)? {
        Ok(values) => values,
        Err(error) => return Ok(Err(error.into())),
    };
    custom_claims.depends_on_login |= settings.extension_use().rules_read_login;
    if evaluation.profile != JwtProfile::KcStandard || !access::is_own_audience(request.client, &audience) {
        custom_claims.withhold_roles_from_access_token();
    }
    // A token must not outlive any role that it contains, or the access that it was issued for.
    let expiry = roles.earliest_expiry().min(evaluation.access_expiry);
    let seconds_left = if expiry == NO_EXPIRY { u32::MAX } else { seconds_until(expiry, read.now()) };
    Ok(Ok(TokenPermit {
        issuer: settings.issuer.clone(),
        client: request.client.client_id().clone(),
        login: signed_in,
        grant_id: request.subject.grant_id(),
        exchanged_subject: exchanged.cloned(),
        group_limit: request.subject.group_limit().cloned(),
        scopes,
        audience: audience.into_owned(),
        roles,
        custom_claims,
        lifetime: compute_lifetime(client, settings, request.expires_in).min(seconds_left),
        profile: evaluation.profile,
        nbf_offset: evaluation.profile.has_nbf(settings.include_nbf).then_some(settings.nbf_offset_seconds),
        include_authn_info: settings.include_authn_info,
        id_token_lifetime: match client.id_token_validity_seconds {
            0 => settings.id_token_seconds.min(seconds_left),
            seconds => seconds.min(seconds_left),
        },
        require_auth_time: client.require_auth_time,
        rfc9068: client.rfc9068_access_tokens,
        sid: String::new(),
        claim_destinations: None,
        confirmation: None,
        sector,
        issue_point: request.issue_point,
        level: read.level(),
        incarnation_tag: restore::current_tag(read)?,
        restore_mark: settings.restore_mark,
    }))
}

/// Requires the answers of the hooks that a request must pass, and adds their claims. A grant in which the user
/// authenticates is also a sign-in. Its hooks are asked even if a rule denies it, because the rule may read an attribute
/// that they set.
fn apply_hooks(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &IssueTokenRequest<'_>,
    decision: Result<TokenPermit, IssueTokenError>,
) -> Result<Result<TokenPermit, IssueTokenError>, AbortError> {
    let flags = realm.row.extension_use();
    if !flags.sign_in_hooks && !flags.token_hooks {
        return Ok(decision);
    }
    let answers = request.client.hook_answers();
    let user = request.subject.to_authentication();
    let is_sign_in = matches!(request.subject, TokenSubject::User(_))
        && matches!(request.grant_type, GrantType::Password | GrantType::TokenExchange);
    let is_open = decision.as_ref().err().is_none_or(|error| error.find_rule_decision().is_some());
    if let Some(user) = user.filter(|_| is_sign_in && is_open) {
        let method = AccessMethod::from_grant(request.grant_type);
        if let Some(query) = hook::find_for_sign_in(read, realm, user, method, &answers.list_passed(user.user))? {
            return Ok(Err(query.into()));
        }
    }
    let Ok(mut permit) = decision else { return Ok(decision) };
    let facts = TokenRequestFacts {
        client: request.client.stored(),
        audiences: permit.audience.values(),
        scopes: &permit.scopes,
        grant_type: request.grant_type.name(),
        user,
        subject_client: request.subject.other_client(),
    };
    if let Some(query) = hook::find_for_token(read, realm, &facts, answers)? {
        return Ok(Err(query.into()));
    }
    permit.custom_claims.add_hook_claims_to_tokens(answers.to_claims());
    Ok(Ok(permit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expires_in_is_a_positive_number() {
        assert_eq!(parse_expires_in("1"), Ok(1));
        assert_eq!(parse_expires_in("9999999999"), Ok(u32::MAX));
        for bad in ["", "0", "00", "-1", "+1", "1.5", "abc", "1e3", " 1", "99999999999", "١"] {
            assert_eq!(parse_expires_in(bad), Err(InvalidExpiresInError), "{bad:?}");
        }
    }
}
