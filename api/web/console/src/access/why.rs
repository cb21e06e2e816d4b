//! `GET /access/why`: explains why a user would or would not get a scope in a client. The result comes from the
//! function that decides on every real token.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, Read, Stored, View};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::access::{Right, Seen};
use woad_identity::client::{Client, Clients, GrantType};
use woad_identity::obstacle::Obstacle;
use woad_identity::policy::PolicyId;
use woad_identity::realm;
use woad_identity::scope::{ScopeList, ScopeRefused};
use woad_identity::token::{
    DroppedBecause, Explanation, GivenBecause, IssueRefused, Preview, ScopeExplained, Verdict, explain,
};
use woad_identity::user::Users;
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::html::{fill, isolated};
use woad_ui::input::{Choice, Input};
use woad_ui::menu::Place;
use woad_ui::page;
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::find::{self, Found, offering};
use super::list::{Tab, TabLink, tabs};
use super::policies::href;
use super::sentence;
use super::words::code;

const PERSON: &str = "person";
const APPLICATION: &str = "application";
const SCOPES: &str = "scopes";

#[derive(Template)]
#[template(path = "access_why.html")]
struct WhyTemplate {
    shell: Shell,
    tabs: Vec<TabLink>,
    faults: Faults,
    inputs: Vec<Input>,
    answer: Option<Answer>,
}

/// The outcome that the token request would have.
struct Answer {
    heading: Safe<String>,
    /// The reason no token would be issued, regardless of the scopes.
    refused: Option<String>,
    /// One sentence per scope.
    lines: Vec<Safe<String>>,
}

/// The token request to explain.
struct Asked {
    /// `None` if the client requests a token for itself.
    person: Option<Stored<Users>>,
    client: Stored<Clients>,
    /// `None` for the scopes that the client gets when it requests none.
    scopes: Option<ScopeList>,
}

/// Returns the grant type that the client would normally use for such a token.
fn usual(client: &Client, about_person: bool) -> GrantType {
    let devices_only = !client.may_use(GrantType::AuthorizationCode) && client.may_use(GrantType::DeviceCode);
    match (about_person, devices_only) {
        (false, _) => GrantType::ClientCredentials,
        (true, true) => GrantType::DeviceCode,
        (true, false) => GrantType::AuthorizationCode,
    }
}

/// Returns the reason no token would be issued, or `None` if a scope is the cause, since its own line explains that.
fn refusal(lang: Lang, refused: &IssueRefused, about_person: bool) -> Option<String> {
    let key = match refused {
        // Only a real request can lack its proof of possession.
        IssueRefused::Scope(_) | IssueRefused::Unbound(_) => return None,
        IssueRefused::Suspended => "rules-of-access-why-suspended-application",
        IssueRefused::Grant(_) if about_person => "rules-of-access-why-no-people",
        IssueRefused::Grant(_) | IssueRefused::PublicClient => "rules-of-access-why-not-itself",
        IssueRefused::OwnerInactive => "rules-of-access-why-owner",
        IssueRefused::UserGone => "rules-of-access-no-person",
        IssueRefused::SecondFactor => "rules-of-access-why-factor",
        IssueRefused::TooLarge => "rules-of-access-why-too-large",
        IssueRefused::Stopped(stopped) => match stopped.by {
            Obstacle::Suspended => "rules-of-access-why-suspended",
            Obstacle::Unconfirmed => "idm-unconfirmed",
            Obstacle::Ended => "rules-of-access-why-ended",
            Obstacle::FactorNotShown | Obstacle::FactorMissing => "rules-of-access-why-factor",
            Obstacle::TemporaryPassword => "rules-of-access-why-password",
            Obstacle::RulesUnsigned => "rules-of-access-why-unsigned",
            Obstacle::ProfileIncomplete => "rules-of-access-why-profile",
        },
    };
    Some(lang.text(key))
}

/// Returns a policy's description as a link to its page.
fn rule(lang: Lang, seen: Seen<'_, impl Read>, id: PolicyId) -> Result<String, Abort> {
    let Some(policy) = seen.policy(id)? else { return Ok(String::new()) };
    Ok(format!("<a href=\"{}\">{}</a>", href(id), sentence::of(lang, seen, &policy.row.fields()?)?))
}

/// Describes the verdict on one scope as a sentence.
fn line(lang: Lang, seen: Seen<'_, impl Read>, name: &str, explained: &ScopeExplained) -> Result<Safe<String>, Abort> {
    let scope = ("scope", code(explained.scope.as_str()));
    let (key, by) = match &explained.verdict {
        Verdict::Given(GivenBecause::Policy(by)) => ("rules-of-access-why-yes-rule", Some(by)),
        Verdict::Dropped(DroppedBecause::Policy(by)) => ("rules-of-access-why-no-rule", Some(by)),
        Verdict::Given(GivenBecause::OpenId) => ("rules-of-access-why-openid", None),
        Verdict::Given(GivenBecause::ClientHolds) => ("rules-of-access-why-itself", None),
        Verdict::Dropped(DroppedBecause::NoPolicy) => ("rules-of-access-why-unruled", None),
        Verdict::Dropped(DroppedBecause::OwnerInactive) => ("rules-of-access-why-owners-scope", None),
        Verdict::Dropped(DroppedBecause::NoRole) => ("rules-of-access-why-role", None),
        Verdict::Dropped(DroppedBecause::ClientHoldsNoMore) | Verdict::Refused(ScopeRefused::NotAllowed(_)) => {
            ("rules-of-access-why-not-held", None)
        }
        Verdict::Refused(ScopeRefused::NotMember(_)) => ("rules-of-access-why-not-member", None),
        Verdict::Refused(ScopeRefused::Fault(_)) => ("rules-of-access-why-malformed", None),
    };
    let other = match by {
        Some(by) => ("rule", rule(lang, seen, by.policy)?),
        None => ("name", isolated(name)),
    };
    Ok(fill(lang, key, &[scope, other]))
}

fn answer(visitor: &Visitor, view: &View<'_>, asked: &Asked) -> Result<Option<Answer>, Abort> {
    let lang = visitor.lang();
    let seen = visitor.see(view, Right::ReadRealm)?;
    let Some(realm) = realm::get(view, visitor.realm())? else { return Ok(None) };
    let Asked { person, client, scopes } = asked;
    let grant = usual(&client.row, person.is_some());
    let user = person.as_ref().map(|person| person.key.1);
    let ask = Preview { client, user, grant, scopes: scopes.as_ref(), expires_in: None };
    let Explanation { outcome, scopes, .. } = explain(view, &realm, &ask)?;
    let name =
        person.as_ref().map_or_else(|| client_words::name(client).to_owned(), |person| sentence::person(&person.row));
    let key = match &outcome {
        Err(_) => "rules-of-access-why-no-token",
        Ok(given) if given.is_empty() => "rules-of-access-why-nothing",
        Ok(given) if given.len() < scopes.len() => "rules-of-access-why-some",
        Ok(_) => "rules-of-access-why-all",
    };
    Ok(Some(Answer {
        heading: fill(lang, key, &[("name", isolated(&name))]),
        refused: outcome.err().and_then(|refused| refusal(lang, &refused, person.is_some())),
        lines: scopes.iter().map(|one| line(lang, seen, &name, one)).collect::<Result<_, _>>()?,
    }))
}

/// The candidate users and the candidate clients for ambiguous names.
type Choices = [Vec<Choice>; 2];

/// The parsed query string, or its errors and candidates.
type Question = Result<Asked, (Faults, Choices)>;

async fn read(visitor: &Visitor) -> Result<Question, PageError> {
    let lang = visitor.lang();
    let [person, application] = [PERSON, APPLICATION].map(|id| find::named(&visitor.visit.call.query, id));
    let user = if person.is_empty() {
        None
    } else {
        Some(visitor.lists(Right::ReadRealm, |seen, lists| find::user(seen, lists, person)).await?)
    };
    let client =
        if application.is_empty() { Found::Several(Vec::new()) } else { find::client(visitor, application).await? };
    let (mut faults, mut choices) = (Faults::none(), Choices::default());
    let [people, clients] = &mut choices;
    let person = match user {
        None => None,
        Some(Found::One(user)) => Some(user),
        Some(Found::Several(some)) => {
            faults.add(PERSON, find::unclear(lang, person, &some, "rules-of-access-no-person"));
            *people = some;
            None
        }
    };
    let client = match client {
        Found::One(client) => Some(client),
        Found::Several(some) => {
            let none =
                if application.is_empty() { "rules-of-access-why-which" } else { "rules-of-access-no-application" };
            faults.add(APPLICATION, find::unclear(lang, application, &some, none));
            *clients = some;
            None
        }
    };
    let named = visitor.asked(SCOPES).split_whitespace().collect::<Vec<_>>().join(" ");
    let scopes = ScopeList::parse(&named);
    if scopes.is_err() {
        faults.add(SCOPES, lang.text("rules-of-access-scope-bad-value"));
    }
    Ok(match (client, scopes) {
        (Some(client), Ok(scopes)) if faults.is_empty() => {
            Ok(Asked { person, client, scopes: Some(scopes).filter(|scopes| !scopes.is_empty()) })
        }
        _ => Err((faults, choices)),
    })
}

fn inputs(visitor: &Visitor, [people, clients]: Choices) -> Vec<Input> {
    let lang = visitor.lang();
    let line = |id: &str, label: &str, hint: &str, required: bool| Input {
        value: find::named(&visitor.visit.call.query, id).to_owned(),
        hint: lang.text(hint),
        required,
        ..Input::line(id, lang.text(label), "off")
    };
    let person = line(PERSON, "rules-of-access-why-person", "rules-of-access-why-person-hint", false);
    let client = line(APPLICATION, "rules-of-access-why-application", "rules-of-access-why-application-hint", true);
    let scopes = line(SCOPES, "rules-of-access-why-scopes", "rules-of-access-why-scopes-hint", false);
    let (person, client) = (offering(lang, person, people), offering(lang, client, clients));
    person.into_iter().chain(client).chain([Input { max: 4096, ..scopes }]).collect()
}

pub(super) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let lang = visitor.lang();
    let is_asked = [PERSON, APPLICATION, SCOPES].iter().any(|name| visitor.visit.call.query.has(name));
    let question = if is_asked { Some(read(&visitor).await?) } else { None };
    let (asked, faults, choices) = match question {
        None => (None, Faults::none(), Choices::default()),
        Some(Ok(asked)) => (Some(asked), Faults::none(), Choices::default()),
        Some(Err((faults, choices))) => (None, faults, choices),
    };
    let read = visitor.read(|view| {
        visitor.see(view, Right::ReadRealm)?;
        let answer = asked.as_ref().map(|asked| answer(&visitor, view, asked)).transpose()?;
        Ok((visitor.shell(view, Place::Access)?, answer.flatten()))
    });
    let (shell, answer) = read.await?;
    if asked.is_some() && answer.is_none() {
        return Err(visitor.visit.fail(PageFault::NotFound));
    }
    let mut inputs = inputs(&visitor, choices);
    // Show the resolved values: the URL may identify the user by ID, and a client may have been chosen after typing
    // only part of its name.
    if let Some(Asked { person, client, .. }) = asked {
        let known =
            [(PERSON, person.map(|person| person.row.user_name)), (APPLICATION, Some(client.key.1.to_string()))];
        for (id, value) in known {
            if let (Some(input), Some(value)) = (inputs.iter_mut().find(|input| input.id == id), value) {
                input.value = value;
            }
        }
    }
    let status = if faults.is_empty() { StatusCode::OK } else { StatusCode::BAD_REQUEST };
    let shell = Shell { failed: !faults.is_empty(), ..shell };
    Ok(page::show_console(status, &WhyTemplate { shell, tabs: tabs(lang, Tab::Why), faults, inputs, answer }))
}
