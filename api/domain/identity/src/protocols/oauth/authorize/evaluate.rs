//! Decides the next step for an authorization request: sign in, ask for consent, grant, or reject.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::error::{AuthorizeError, AuthorizePageError, AuthorizeRedirectError};
use super::login_requirements::effective_max_age;
use super::parameters::invalid_parameter;
use super::prompt::Prompt;
use super::redirect::{RedirectUrl, is_custom_scheme};
use super::request::AuthorizationRequest;
use super::response_target::{ResponseTarget, find_client_and_target};
use crate::access::{AccessSubject, ClientAccessDenial};
use crate::authentication::session::LiveSession;
use crate::authentication::sign_in_rule::RuleTarget;
use crate::authentication::trusted_device;
use crate::authentication::{backchannel_logout, factor};
use crate::clients::client::registration::document::FetchedDocument;
use crate::clients::client::{Client, Clients, GrantType, ResponseType};
use crate::ids::UserId;
use crate::realms::realm::{Realm, Realms};
use crate::tokens::audience::Audience;
use crate::tokens::consent;
use crate::tokens::grant::Grant;
use crate::tokens::scope::{ScopeList, check_requested};
use crate::tokens::token::{self, IssueTokenError, PreviewRequest, UserAuthentication};
use crate::users::user::Users;
use crate::{RecordKey as _, access};

/// The next step for an authorization request.
#[derive(Clone, Debug)]
pub enum AuthorizeDecision {
    /// The error is shown to the user on a Woad page.
    ErrorPage(AuthorizePageError),
    /// The error is returned to the client by redirect.
    RedirectError {
        /// The URL to redirect to.
        url: RedirectUrl,
        /// The cause, for the log.
        error: AuthorizeError,
    },
    /// The user must sign in.
    Login(Box<LoginPrompt>),
    /// The user is signed in, but must present or add a second factor.
    SecondFactor,
    /// The user is signed in, but must sign the realm's acceptable use policy.
    SignAup,
    /// The user is signed in, but has no access to the client or to an audience.
    ClientAccessDenied(ClientAccessDenial),
    /// The user must be asked for consent.
    Consent(Box<ConsentPrompt>),
    /// Nothing more is needed: [`super::approve()`] issues the code.
    Grant(Box<ApprovedGrant>),
}

/// The data for the login page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoginPrompt {
    /// The client that the user signs in to.
    pub client: StoredRecord<Clients>,
    /// The user whom the client expects (`login_hint`). This is untrusted input.
    pub login_hint: Option<String>,
    /// The client's preferred languages. This is untrusted input.
    pub ui_locales: Option<String>,
}

/// The data for the consent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsentPrompt {
    /// The client that asks for consent.
    pub client: StoredRecord<Clients>,
    /// The URI that the response will be sent to.
    pub redirect_uri: String,
    /// The scopes that the client will get.
    pub scopes: ScopeList,
    /// The audience of the client's tokens; empty if they are unrestricted.
    pub audience: Vec<String>,
    /// Whether the consent can be remembered. Otherwise the user is asked each time.
    pub can_be_remembered: bool,
    /// The client's preferred languages. This is untrusted input.
    pub ui_locales: Option<String>,
}

/// A grant that can be issued without further interaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ApprovedGrant {
    /// The content of the consent page, if it were shown.
    pub(super) prompt: ConsentPrompt,
    pub(super) grant: Grant,
    pub(super) target: ResponseTarget,
}

/// An authorization request together with the state of the browser that presents it.
#[derive(Clone, Copy, Debug)]
pub struct AuthorizeContext<'a> {
    /// The client's parsed request.
    pub request: &'a AuthorizationRequest,
    /// The browser's session, if any, read from the same state as everything else.
    pub session: Option<&'a LiveSession>,
    /// When the request's continuation was issued, if the request returns in one. A sign-in after that time was made
    /// for this request.
    pub login_after_ms: Option<u64>,
}

/// Decides the response to an invalid request. The error is returned to the client only if the redirect URI is its own.
///
/// # Errors
/// When storage fails.
pub fn evaluate_error(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    redirect_error: &AuthorizeRedirectError,
    document: Option<&FetchedDocument>,
) -> Result<AuthorizeDecision, AbortError> {
    Ok(match find_client_and_target(read, realm, &redirect_error.requested_target(), document)? {
        Ok((_, target)) => target.build_error_response(redirect_error.error.clone()),
        Err(page_error) => AuthorizeDecision::ErrorPage(page_error),
    })
}

/// Returns the URI that the response to a request goes to, if the client may receive responses and the redirect URI is
/// its own. No Woad page keeps a request that this function rejects.
///
/// # Errors
/// Inner error: an error that is shown only to the user. Outer error: when storage fails.
pub fn resolve_redirect_uri(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &AuthorizationRequest,
) -> Result<Result<String, AuthorizePageError>, AbortError> {
    let lookup = find_client_and_target(read, realm, &request.requested_target(), request.document())?;
    Ok(lookup.map(|(_, target)| target.uri))
}

/// Rejects a well-formed request. The error is returned to the client if the client is valid and the redirect URI is
/// its own.
pub(super) fn reject_request(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    request: &AuthorizationRequest,
    error: AuthorizeError,
) -> Result<AuthorizeDecision, AbortError> {
    let lookup = find_client_and_target(read, realm, &request.requested_target(), request.document())?;
    Ok(match lookup {
        Ok((_, target)) => target.build_error_response(error),
        Err(page_error) => AuthorizeDecision::ErrorPage(page_error),
    })
}

/// Decides the next step for a request. `read` must be linearizable.
///
/// # Errors
/// When storage fails.
pub fn evaluate(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    context: &AuthorizeContext<'_>,
) -> Result<AuthorizeDecision, AbortError> {
    let just_consented = false;
    evaluate_with(read, realm, context, just_consented)
}

/// Like [`evaluate`]. `just_consented` is `true` if the user has just given their consent.
pub(super) fn evaluate_with(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    context: &AuthorizeContext<'_>,
    just_consented: bool,
) -> Result<AuthorizeDecision, AbortError> {
    let request = context.request;
    let lookup = find_client_and_target(read, realm, &request.requested_target(), request.document())?;
    let (client, target) = match lookup {
        Ok(client_and_target) => client_and_target,
        Err(page_error) => return Ok(AuthorizeDecision::ErrorPage(page_error)),
    };
    if let Err(error) = check_client(&realm.row, &client, &target, request)? {
        return Ok(target.build_error_response(error));
    }
    let silent = request.prompts().has(Prompt::None);
    if context
        .session
        .is_some_and(|session| !is_requested_subject(session, request) && has_signed_in_since_request(session, context))
    {
        // Prompting again would only lead to the same sign-in (OpenID Connect Core §3.1.2.1, id_token_hint).
        return Ok(target.build_error_response(AuthorizeError::DifferentUser));
    }
    let session = context.session.filter(|session| is_session_acceptable(read, &client.row, session, context));
    let Some(session) = session else {
        return Ok(if silent {
            target.build_error_response(AuthorizeError::LoginRequired)
        } else if context.session.is_some_and(|session| has_signed_in_since_request(session, context)) {
            target.build_error_response(AuthorizeError::UnknownAuthTime)
        } else {
            let hint = request.login_hint().map(str::to_owned);
            AuthorizeDecision::Login(Box::new(LoginPrompt {
                client,
                login_hint: hint,
                ui_locales: request.ui_locales().map(str::to_owned),
            }))
        });
    };
    let user = session.user().key.1;
    let scopes = match admit_session(read, realm, &client, session, GrantType::AuthorizationCode, request)? {
        Ok(scopes) => scopes,
        Err(AuthorizeError::ClientAccessDenied(denial)) if !silent => {
            return Ok(AuthorizeDecision::ClientAccessDenied(denial));
        }
        Err(AuthorizeError::SecondFactorRequired(_)) if !silent => return Ok(AuthorizeDecision::SecondFactor),
        Err(AuthorizeError::AupUnsigned) if !silent => return Ok(AuthorizeDecision::SignAup),
        Err(error) => return Ok(target.build_error_response(error)),
    };
    if let Err(error) = token::CustomClaimValues::for_session(read, realm, &client, &scopes, session)? {
        return Ok(target.build_error_response(IssueTokenError::from(error).into()));
    }
    let can_be_remembered =
        client.row.document.is_none() && consent::can_be_remembered(&client.row, &target.registered_uri)?;
    let audience = request.audience();
    let consent_key = consent::ConsentTarget {
        user,
        client: &client.key.1,
        redirect_uri: &target.registered_uri,
        audiences: audience.values(),
    };
    // A consent for all users also serves as the consent that offline_access needs (OpenID Connect Core §11).
    let remembered = can_be_remembered
        && !request.prompts().has(Prompt::Consent)
        && (client.row.approved_for_everybody || consent::covers(read, &realm.key, &consent_key, &scopes)?);
    let sid = if backchannel_logout::receives_sid(&client.row) {
        backchannel_logout::client_sid(read, &client, user, &session.sid())?
    } else {
        String::new()
    };
    let grant = Grant {
        sid,
        claims: request.claim_destinations(),
        ..Grant::new(read, client.client_id(), session, &scopes, &audience)
    };
    let prompt = ConsentPrompt {
        client,
        redirect_uri: target.uri.clone(),
        scopes,
        audience: audience.values().to_vec(),
        can_be_remembered,
        ui_locales: request.ui_locales().map(str::to_owned),
    };
    Ok(if remembered || just_consented {
        AuthorizeDecision::Grant(Box::new(ApprovedGrant { prompt, grant, target }))
    } else if silent {
        target.build_error_response(AuthorizeError::ConsentRequired)
    } else {
        AuthorizeDecision::Consent(Box::new(prompt))
    })
}

/// Checks that the client may make this request.
pub(super) fn check_client(
    realm: &Realm,
    client: &StoredRecord<Clients>,
    target: &ResponseTarget,
    request: &AuthorizationRequest,
) -> Result<Result<(), AuthorizeError>, AbortError> {
    let row = &client.row;
    // A client that specifies no response types has the one that matches its grant type (RFC 7591 §2).
    let code = row.response_types.is_empty() || row.response_types.contains(&ResponseType::Code.stored());
    if !code || !row.allows_grant(GrantType::AuthorizationCode) {
        return Ok(Err(AuthorizeError::UnauthorizedClient));
    }
    if let Some(error) = check_transport(row, target, request) {
        return Ok(Err(error));
    }
    if request.prompts().has(Prompt::Create) && Prompt::supported_by(realm).all(|prompt| prompt != Prompt::Create) {
        return Ok(Err(invalid_parameter("prompt", "create is not supported, because registration is closed")));
    }
    let required = row.requires_pkce() || is_custom_scheme(&target.registered_uri);
    if required && request.code_challenge().is_none() {
        return Ok(Err(AuthorizeError::ChallengeMissing));
    }
    Ok(check_scopes(realm, row, request)?.map_err(AuthorizeError::from))
}

/// Returns the error, if any, in how the request was delivered or in how its response is to be returned.
fn check_transport(client: &Client, target: &ResponseTarget, request: &AuthorizationRequest) -> Option<AuthorizeError> {
    let requires_par = client.require_pushed_authorization_requests;
    // The client was registered automatically, so each request must prove that it comes from that client.
    let is_automatic = client.is_registered_automatically();
    if requires_par && request.pushed_hash().is_none() {
        Some(invalid_parameter("request_uri", "this client must use pushed authorization requests"))
    } else if requires_par && request.redirect_uri().is_none() {
        Some(invalid_parameter("redirect_uri", "missing"))
    } else if (client.require_signed_request_object || (is_automatic && request.pushed_hash().is_none()))
        && !request.is_signed()
    {
        Some(invalid_parameter("request", "this client must sign its requests"))
    } else if request.requested_target().form_post && is_custom_scheme(&target.registered_uri) {
        Some(invalid_parameter("response_mode", "form_post needs an http or https redirect URI"))
    } else {
        None
    }
}

/// Admits a session's user to a client, and returns the scopes that they can grant it. The sign-in rules come last,
/// because they can read those scopes.
pub(crate) fn admit_session(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    session: &LiveSession,
    grant: GrantType,
    request: &AuthorizationRequest,
) -> Result<Result<ScopeList, AuthorizeError>, AbortError> {
    if let Err(error) = check_admission(read, &realm.row, client, session, request)? {
        return Ok(Err(error));
    }
    let scopes = match grantable_scopes(read, realm, client, session.user().id(), grant, request)? {
        Ok(scopes) => scopes,
        Err(error) => return Ok(Err(error)),
    };
    let audience = request.effective_audience(&client.row);
    let target = RuleTarget { client, audiences: audience.values(), scopes: &scopes };
    let user =
        UserAuthentication { user: session.user().id(), amr: session.amr(), upstream_acr: session.upstream_acr() };
    Ok(token::check_user_rules(read, realm, user, target)?.map_or(Ok(scopes), |error| Err(error.into())))
}

/// Checks that the session's user has access to the client and the audiences, and then that their authentication
/// satisfies the client, the request and the realm's current settings. A request can only raise the requirements of the
/// other two, because anyone can change it in the browser's URL.
fn check_admission(
    read: &dyn Read,
    realm: &Realm,
    client: &StoredRecord<Clients>,
    session: &LiveSession,
    request: &AuthorizationRequest,
) -> Result<Result<(), AuthorizeError>, AbortError> {
    let user = session.user();
    let audience = request.effective_audience(&client.row);
    if let Err(denial) = access::check_client_access(read, client, audience.values(), AccessSubject::User(user.id()))? {
        return Ok(Err(denial.into()));
    }
    let scopes = request.scopes().filter(|scopes| !scopes.is_empty()).map_or_else(|| client.row.scopes(), Ok)?;
    if !session.has_second_factor()
        && ((request.prefers_second_factor() && factor::is_available(read))
            || access::scopes_need_skipped_factor(session, &scopes)
            || needs_second_factor(read, realm, client, user, &audience, &session.record().trusted_device)?)
    {
        return Ok(Err(AuthorizeError::SecondFactorRequired(None)));
    }
    Ok(if request.accepts_acr(session.acr()) { Ok(()) } else { Err(AuthorizeError::UnmetAcr) })
}

/// Whether a user needs a second factor for the client and the audiences, whatever the request asks for. The
/// trusted device with the token hash `device` satisfies the user's and the realm's demand for it, but not a client's.
pub(crate) fn needs_second_factor(
    read: &dyn Read,
    realm: &Realm,
    client: &StoredRecord<Clients>,
    user: &StoredRecord<Users>,
    audience: &Audience,
    device: &[u8],
) -> Result<bool, AbortError> {
    if !factor::is_available(read) {
        return Ok(false);
    }
    if access::requires_second_factor(read, client, audience)? {
        return Ok(true);
    }
    let uses_mfa =
        !factor::get(read, user.realm_id(), user.id())?.is_empty() || factor::is_required(read, realm, user)?;
    Ok(uses_mfa && !trusted_device::can_skip_factor(read, user, device)?)
}

/// Rejects scopes that no user could be granted, before a user signs in for them.
pub(crate) fn check_scopes(
    realm: &Realm,
    client: &Client,
    request: &AuthorizationRequest,
) -> Result<Result<(), IssueTokenError>, AbortError> {
    let offered = check_requested(&client.scopes()?, request.scopes().as_ref(), &realm.path_scopes);
    Ok(offered.into_iter().try_for_each(|(_, held)| held).map_err(IssueTokenError::from))
}

/// Returns the scopes that a user can grant a client with this request. The list is never empty.
fn grantable_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    user: UserId,
    grant: GrantType,
    request: &AuthorizationRequest,
) -> Result<Result<ScopeList, AuthorizeError>, AbortError> {
    let requested = request.effective_scopes(&client.row.scopes()?, &realm.row.path_scopes, read.level());
    let preview =
        PreviewRequest { client, user: Some(user), grant_type: grant, scopes: requested.as_ref(), expires_in: None };
    Ok(match token::preview_scopes(read, realm, &preview)? {
        Ok(scopes) if scopes.is_empty() => {
            Err(AuthorizeError::InvalidScope("none of these scopes is allowed".to_owned()))
        }
        Ok(scopes) => Ok(scopes),
        Err(error) => Err(error.into()),
    })
}

/// Returns whether a session belongs to the user that the request is for, if the request specifies one.
fn is_requested_subject(session: &LiveSession, request: &AuthorizationRequest) -> bool {
    request.subject().is_none_or(|subject| subject == session.user().key.1.to_string())
}

/// Returns whether the user signed in after the request was made.
fn has_signed_in_since_request(session: &LiveSession, context: &AuthorizeContext<'_>) -> bool {
    context.login_after_ms.is_some_and(|after| session.sign_in_time_ms() >= after)
}

/// Returns whether a session belongs to the requested user, and its sign-in is recent enough for the request and the
/// client.
pub(crate) fn is_session_acceptable(
    read: &dyn Read,
    client: &Client,
    session: &LiveSession,
    context: &AuthorizeContext<'_>,
) -> bool {
    let request = context.request;
    if !is_requested_subject(session, request) {
        return false;
    }
    let max_age_ms = effective_max_age(client, request).map(|seconds| u64::from(seconds) * 1000);
    if let Some(requested_ms) = context.login_after_ms.filter(|_| has_signed_in_since_request(session, context)) {
        return max_age_ms.is_none_or(|max| session.is_authenticated_since(requested_ms.saturating_sub(max)));
    }
    if [Prompt::Login, Prompt::SelectAccount, Prompt::Create].into_iter().any(|prompt| request.prompts().has(prompt)) {
        return false;
    }
    let auth_time_ms = session.auth_time_ms();
    max_age_ms.is_none_or(|max| auth_time_ms != 0 && read.now().0.saturating_sub(auth_time_ms) <= max)
}
