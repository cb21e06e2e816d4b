//! Decides what to do with an authorization request: sign in, ask for consent, grant, or refuse.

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

/// What comes next.
#[derive(Clone, Debug)]
pub enum Evaluation {
    /// The person is told, on a page of ours.
    Refused(PageFault),
    /// The client is told, by redirect.
    RedirectError {
        /// Where to.
        url: RedirectUrl,
        /// The cause, for the log.
        error: AuthorizeError,
    },
    /// The person must sign in.
    Login(Box<LoginAsk>),
    /// The person is signed in, and must show a second factor, or add one.
    SecondFactor,
    /// The person is signed in, and must sign the realm's rules of use.
    Rules,
    /// The person must be asked.
    Consent(Box<ConsentAsk>),
    /// Nothing more is needed: [`super::approve`] issues the code.
    Grant(Box<Granted>),
}

/// For the login page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LoginAsk {
    /// For whom they sign in.
    pub client: Stored<Clients>,
    /// The user whom the client expects (`login_hint`). Not to be trusted: anybody can write it.
    pub hint: Option<String>,
    /// Languages the client would like. Anybody can write anything here.
    pub ui_locales: Option<String>,
}

/// For the consent page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsentAsk {
    /// The client.
    pub client: Stored<Clients>,
    /// Where the answer will go.
    pub redirect_uri: String,
    /// The scopes that it will get.
    pub scopes: ScopeList,
    /// For whom its tokens will be; empty: for anyone.
    pub audience: Vec<String>,
    /// Whether the approval can be remembered: else they are asked each time.
    pub may_be_remembered: bool,
    /// Languages the client would like. Anybody can write anything here.
    pub ui_locales: Option<String>,
}

/// What is granted, without asking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Granted {
    /// The content of the consent page, if it were shown.
    pub(super) ask: ConsentAsk,
    pub(super) grant: Grant,
    pub(super) target: Target,
}

/// A request at the browser of somebody, or of nobody yet.
#[derive(Clone, Copy, Debug)]
pub struct Arrival<'a> {
    /// The request.
    pub request: &'a AuthorizationRequest,
    /// The browser's session, read with everything else.
    pub session: Option<&'a LiveSession>,
    /// When the request's continuation was issued, if it comes back in one: a sign-in after that is one for this
    /// request.
    pub login_after_ms: Option<u64>,
}

/// The answer to an invalid request: the client is told of the error if the redirect URI is its own.
///
/// # Errors
/// When storage fails.
pub fn refused(read: &impl Read, realm: &Stored<Realms>, fault: &RedirectFault) -> Result<Evaluation, Abort> {
    Ok(match client_and_target(read, realm, &fault.address())? {
        Ok((_, target)) => target.error(fault.error.clone()),
        Err(page) => Evaluation::Refused(page),
    })
}

/// Where the answer to a request goes, if its client is one that may be told, and the redirect URI its own. A request
/// for which this refuses is kept by no page of ours.
///
/// # Errors
/// Inner: what only the person is told. Outer: when storage fails.
pub fn destination(
    read: &impl Read,
    realm: &Stored<Realms>,
    request: &AuthorizationRequest,
) -> Result<Result<String, PageFault>, Abort> {
    let found = client_and_target(read, realm, &request.address())?;
    Ok(found.map(|(_, target)| target.uri))
}

/// Tells the client of a well-formed request an error, if it is one and the redirect URI is its own.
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

/// What comes next for a request. `read` must be linearizable.
///
/// # Errors
/// When storage fails.
pub fn evaluate(read: &impl Read, realm: &Stored<Realms>, arrival: &Arrival<'_>) -> Result<Evaluation, Abort> {
    evaluate_with(read, realm, arrival, false)
}

/// As [`evaluate`]; `asked`: the person has been asked, and said yes.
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
        // Asked again they would do the same again (OpenID Connect Core §3.1.2.1, id_token_hint).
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
    // An approval for everybody also stands for the one that offline_access needs (OpenID Connect Core §11).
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

/// Whether the client may ask like this.
pub(super) fn check_client(
    realm: &Realm,
    client: &Stored<Clients>,
    target: &Target,
    request: &AuthorizationRequest,
) -> Result<Result<(), AuthorizeError>, Abort> {
    let row = &client.row;
    // A client that names no response types has the one of its grant (RFC 7591 §2).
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

/// What is wrong with the way in which the request came, or in which its answer is to go.
fn unfit_way(client: &Client, target: &Target, request: &AuthorizationRequest) -> Option<AuthorizeError> {
    let pushes = client.require_pushed_authorization_requests;
    // Nobody has registered it, so each of its requests has to prove that it is its own.
    let is_automatic = client.trust.as_ref().is_some_and(|trust| !trust.explicit);
    if pushes && request.pushed().is_none() {
        Some(bad("request_uri", "this client has to push its requests"))
    } else if pushes && request.redirect_uri().is_none() {
        Some(bad("redirect_uri", "missing"))
    } else if (client.require_signed_request_object || (is_automatic && request.pushed().is_none()))
        && !request.is_signed()
    {
        Some(bad("request", "this client has to sign its requests"))
    } else if request.address().form_post && is_own_scheme(&target.registered) {
        Some(bad("response_mode", "form_post needs an http or https redirect URI"))
    } else {
        None
    }
}

/// Whether a session rests on enough for the client, the request and the realm's rules as they are now. A request can only ask for
/// more than the other two: anybody can change it in the browser's address.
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

/// Refuses what nobody could be granted, before anybody signs in for it.
pub(crate) fn check_scopes(
    realm: &Realm,
    client: &Client,
    request: &AuthorizationRequest,
) -> Result<Result<(), IssueRefused>, Abort> {
    let offered = offer(&client.scopes()?, request.scopes().as_ref(), &realm.path_scopes);
    Ok(offered.into_iter().try_for_each(|(_, held)| held).map_err(IssueRefused::from))
}

/// The scopes that a user can grant a client by this request; never none.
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

/// Whether a session is of the person that the request is for, if it says.
fn is_meant(session: &LiveSession, request: &AuthorizationRequest) -> bool {
    request.subject().is_none_or(|subject| subject == session.user().key.1.to_string())
}

/// Whether somebody signed in after the request was made.
fn signed_in_for(session: &LiveSession, arrival: &Arrival<'_>) -> bool {
    arrival.login_after_ms.is_some_and(|after| session.auth_time_ms() >= after)
}

/// Whether a session is of the person that is meant, and its sign-in recent enough for request and client.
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
