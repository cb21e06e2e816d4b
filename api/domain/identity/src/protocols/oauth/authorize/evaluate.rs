//! Decides the next step for an authorization request: sign in, ask for consent, grant, or reject.

use raft_store_core::{Abort, Read, Stored};

use super::error::{AuthorizeError, PageFault, RedirectFault};
use super::parameters::bad;
use super::prompt::Prompt;
use super::redirect::{RedirectUrl, is_own_scheme};
use super::request::AuthorizationRequest;
use super::target::{Target, client_and_target};
use crate::client::{AuthMethod, Client, Clients, CodeChallengeMethod, GrantType, ResponseType};
use crate::grant::Grant;
use crate::ids::UserId;
use crate::realm::{Realm, Realms};
use crate::scope::{ScopeList, offer};
use crate::session::{Acr, LiveSession};
use crate::token::{self, IssueRefused, Preview};
use crate::{access, backchannel, consent, factor};

/// The next step for an authorization request.
#[derive(Clone, Debug)]
pub enum Evaluation {
    /// The error is shown to the user on a Woad page.
    Refused(PageFault),
    /// The error is returned to the client by redirect.
    RedirectError {
        /// The URL to redirect to.
        url: RedirectUrl,
        /// The cause, for the log.
        error: AuthorizeError,
    },
    /// The user must sign in.
    Login(Box<LoginAsk>),
    /// The user is signed in, but must present or add a second factor.
    SecondFactor,
    /// The user is signed in, but must sign the realm's acceptable use policy.
    Rules,
    /// The user must be asked for consent.
    Consent(Box<ConsentAsk>),
    /// Nothing more is needed: [`super::approve`] issues the code.
    Grant(Box<Granted>),
}

/// The data for the login page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoginAsk {
    /// The client that the user signs in to.
    pub client: Stored<Clients>,
    /// The user whom the client expects (`login_hint`). This is untrusted input.
    pub hint: Option<String>,
    /// The client's preferred languages. This is untrusted input.
    pub ui_locales: Option<String>,
}

/// The data for the consent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsentAsk {
    /// The client.
    pub client: Stored<Clients>,
    /// The URI that the response will be sent to.
    pub redirect_uri: String,
    /// The scopes that the client will get.
    pub scopes: ScopeList,
    /// The audience of the client's tokens; empty if they are unrestricted.
    pub audience: Vec<String>,
    /// Whether the consent can be remembered. Otherwise the user is asked each time.
    pub may_be_remembered: bool,
    /// The client's preferred languages. This is untrusted input.
    pub ui_locales: Option<String>,
}

/// A grant that can be issued without further interaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Granted {
    /// The content of the consent page, if it were shown.
    pub(super) ask: ConsentAsk,
    pub(super) grant: Grant,
    pub(super) target: Target,
}

/// An authorization request together with the state of the browser that presents it.
#[derive(Clone, Copy, Debug)]
pub struct Arrival<'a> {
    /// The request.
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
pub fn refused(read: &impl Read, realm: &Stored<Realms>, fault: &RedirectFault) -> Result<Evaluation, Abort> {
    Ok(match client_and_target(read, realm, &fault.address())? {
        Ok((_, target)) => target.error(fault.error.clone()),
        Err(page) => Evaluation::Refused(page),
    })
}

/// Returns the URI that the response to a request goes to, if the client may receive responses and the redirect URI is
/// its own. No Woad page keeps a request that this function rejects.
///
/// # Errors
/// Inner error: an error that is shown only to the user. Outer error: when storage fails.
pub fn destination(
    read: &impl Read,
    realm: &Stored<Realms>,
    request: &AuthorizationRequest,
) -> Result<Result<String, PageFault>, Abort> {
    let found = client_and_target(read, realm, &request.address())?;
    Ok(found.map(|(_, target)| target.uri))
}

/// Rejects a well-formed request. The error is returned to the client if the client is valid and the redirect URI is
/// its own.
pub(super) fn turn_away(
    read: &impl Read,
    realm: &Stored<Realms>,
    request: &AuthorizationRequest,
    error: AuthorizeError,
) -> Result<Evaluation, Abort> {
    let found = client_and_target(read, realm, &request.address())?;
    Ok(match found {
        Ok((_, target)) => target.error(error),
        Err(page) => Evaluation::Refused(page),
    })
}

/// Decides the next step for a request. `read` must be linearizable.
///
/// # Errors
/// When storage fails.
pub fn evaluate(read: &impl Read, realm: &Stored<Realms>, arrival: &Arrival<'_>) -> Result<Evaluation, Abort> {
    evaluate_with(read, realm, arrival, false)
}

/// Like [`evaluate`]. `asked` is `true` if the user has just given their consent.
pub(super) fn evaluate_with(
    read: &impl Read,
    realm: &Stored<Realms>,
    arrival: &Arrival<'_>,
    asked: bool,
) -> Result<Evaluation, Abort> {
    let request = arrival.request;
    let found = client_and_target(read, realm, &request.address())?;
    let (client, target) = match found {
        Ok(found) => found,
        Err(page) => return Ok(Evaluation::Refused(page)),
    };
    if let Err(error) = check_client(&realm.row, &client, &target, request)? {
        return Ok(target.error(error));
    }
    let silent = request.prompts().has(Prompt::None);
    if arrival.session.is_some_and(|session| !is_meant(session, request) && signed_in_for(session, arrival)) {
        // Prompting again would only lead to the same sign-in (OpenID Connect Core §3.1.2.1, id_token_hint).
        return Ok(target.error(AuthorizeError::OtherPerson));
    }
    let session = arrival.session.filter(|session| counts(read, &client.row, session, arrival));
    let Some(session) = session else {
        return Ok(if silent {
            target.error(AuthorizeError::LoginRequired)
        } else {
            let hint = request.login_hint().map(str::to_owned);
            Evaluation::Login(Box::new(LoginAsk { client, hint, ui_locales: request.ui_locales().map(str::to_owned) }))
        });
    };
    match check_level(read, &realm.row, &client, session, request)? {
        Ok(()) => {}
        Err(AuthorizeError::SecondFactor) if !silent => return Ok(Evaluation::SecondFactor),
        Err(error) => return Ok(target.error(error)),
    }
    let user = session.user().key.1;
    let scopes = match grantable(read, realm, &client, user, GrantType::AuthorizationCode, request)? {
        Ok(scopes) => scopes,
        Err(AuthorizeError::RulesUnsigned) if !silent => return Ok(Evaluation::Rules),
        Err(error) => return Ok(target.error(error)),
    };
    let may_be_remembered = consent::may_be_remembered(&client.row, &target.registered)?;
    let audience = request.audience();
    let at =
        consent::Place { user, client: &client.key.1, redirect_uri: &target.registered, audiences: audience.values() };
    // A consent for all users also serves as the consent that offline_access needs (OpenID Connect Core §11).
    let remembered = may_be_remembered
        && !request.prompts().has(Prompt::Consent)
        && (client.row.approved_for_everybody || consent::covers(read, &realm.key, &at, &scopes)?);
    let is_told = !client.row.backchannel_logout_uri.is_empty() || client.row.saml.is_some();
    let sid = if is_told { backchannel::client_sid(read, &client, user, &session.sid())? } else { String::new() };
    let grant = Grant {
        sid,
        claims: request.claim_destinations(),
        ..Grant::new(read, &client.key.1, session, &scopes, &audience)
    };
    let ask = ConsentAsk {
        client,
        redirect_uri: target.uri.clone(),
        scopes,
        audience: audience.values().to_vec(),
        may_be_remembered,
        ui_locales: request.ui_locales().map(str::to_owned),
    };
    Ok(if remembered || asked {
        Evaluation::Grant(Box::new(Granted { ask, grant, target }))
    } else if silent {
        target.error(AuthorizeError::ConsentRequired)
    } else {
        Evaluation::Consent(Box::new(ask))
    })
}

/// Checks that the client may make this request.
pub(super) fn check_client(
    realm: &Realm,
    client: &Stored<Clients>,
    target: &Target,
    request: &AuthorizationRequest,
) -> Result<Result<(), AuthorizeError>, Abort> {
    let row = &client.row;
    // A client that specifies no response types has the one that matches its grant type (RFC 7591 §2).
    let code = row.response_types.is_empty() || row.response_types.contains(&ResponseType::Code.stored());
    if !code || !row.may_use(GrantType::AuthorizationCode) {
        return Ok(Err(AuthorizeError::Unauthorized));
    }
    if let Some(error) = unfit_way(row, target, request) {
        return Ok(Err(error));
    }
    let method = row.code_challenge_method;
    let required = row.auth_method()? == AuthMethod::None
        || is_own_scheme(&target.registered)
        || [CodeChallengeMethod::Plain, CodeChallengeMethod::S256].iter().any(|known| known.stored() == method);
    if required && request.code_challenge().is_none() {
        return Ok(Err(AuthorizeError::ChallengeMissing));
    }
    Ok(check_scopes(realm, row, request)?.map_err(AuthorizeError::from))
}

/// Returns the error, if any, in how the request was delivered or in how its response is to be returned.
fn unfit_way(client: &Client, target: &Target, request: &AuthorizationRequest) -> Option<AuthorizeError> {
    let pushes = client.require_pushed_authorization_requests;
    // The client was registered automatically, so each request must prove that it comes from that client.
    let is_automatic = client.trust.as_ref().is_some_and(|trust| !trust.explicit);
    if pushes && request.pushed().is_none() {
        Some(bad("request_uri", "this client must use pushed authorization requests"))
    } else if pushes && request.redirect_uri().is_none() {
        Some(bad("redirect_uri", "missing"))
    } else if (client.require_signed_request_object || (is_automatic && request.pushed().is_none()))
        && !request.is_signed()
    {
        Some(bad("request", "this client must sign its requests"))
    } else if request.address().form_post && is_own_scheme(&target.registered) {
        Some(bad("response_mode", "form_post needs an http or https redirect URI"))
    } else {
        None
    }
}

/// Checks that a session's authentication satisfies the client, the request and the realm's current settings. A request
/// can only raise the requirements of the other two, because anyone can change it in the browser's URL.
pub(crate) fn check_level(
    read: &impl Read,
    realm: &Realm,
    client: &Stored<Clients>,
    session: &LiveSession,
    request: &AuthorizationRequest,
) -> Result<Result<(), AuthorizeError>, Abort> {
    let person = session.user();
    if !session.has_second_factor()
        && factor::are_available(read)
        && (access::requires_second_factor(read, client, &request.audience())?
            || request.wants_second_factor()
            || !factor::get(read, &person.key.0, person.key.1)?.is_empty()
            || factor::is_required(read, realm, person)?)
    {
        return Ok(Err(AuthorizeError::SecondFactor));
    }
    Ok(if request.accepts(Acr::of(session.amr())) { Ok(()) } else { Err(AuthorizeError::UnmetAcr) })
}

/// Rejects scopes that no user could be granted, before a user signs in for them.
pub(crate) fn check_scopes(
    realm: &Realm,
    client: &Client,
    request: &AuthorizationRequest,
) -> Result<Result<(), IssueRefused>, Abort> {
    let offered = offer(&client.scopes()?, request.scopes().as_ref(), &realm.path_scopes);
    Ok(offered.into_iter().try_for_each(|(_, held)| held).map_err(IssueRefused::from))
}

/// Returns the scopes that a user can grant a client with this request. The list is never empty.
pub(crate) fn grantable(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &Stored<Clients>,
    user: UserId,
    grant: GrantType,
    request: &AuthorizationRequest,
) -> Result<Result<ScopeList, AuthorizeError>, Abort> {
    let wanted = request.wanted(&client.row.scopes()?, &realm.row.path_scopes, read.level());
    let preview = Preview { client, user: Some(user), grant, scopes: wanted.as_ref(), expires_in: None };
    Ok(match token::preview(read, realm, &preview)? {
        Ok(scopes) if scopes.is_empty() => Err(AuthorizeError::Scope("none of these scopes is allowed".to_owned())),
        Ok(scopes) => Ok(scopes),
        Err(refused) => Err(refused.into()),
    })
}

/// Returns whether a session belongs to the user that the request is for, if the request specifies one.
fn is_meant(session: &LiveSession, request: &AuthorizationRequest) -> bool {
    request.subject().is_none_or(|subject| subject == session.user().key.1.to_string())
}

/// Returns whether the user signed in after the request was made.
fn signed_in_for(session: &LiveSession, arrival: &Arrival<'_>) -> bool {
    arrival.login_after_ms.is_some_and(|after| session.auth_time_ms() >= after)
}

/// Returns whether a session belongs to the requested user, and its sign-in is recent enough for the request and the
/// client.
pub(crate) fn counts(read: &impl Read, client: &Client, session: &LiveSession, arrival: &Arrival<'_>) -> bool {
    let request = arrival.request;
    if !is_meant(session, request) {
        return false;
    }
    if signed_in_for(session, arrival) {
        return true;
    }
    if request.prompts().has(Prompt::Login) || request.prompts().has(Prompt::SelectAccount) {
        return false;
    }
    let max_age = request.max_age().or(Some(client.default_max_age).filter(|age| *age != 0));
    let age_ms = read.now().0.saturating_sub(session.auth_time_ms());
    max_age.is_none_or(|max| age_ms <= u64::from(max) * 1000)
}
