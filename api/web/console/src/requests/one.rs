//! `/requests/{id}`: the details of a registration request, and the actions on it.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::{Abort, TxDecision, View};
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{self, Application, MergeError, SendAgainError};
use woad_http::Services;
use woad_http::page::{PageCall, PageFault};
use woad_identity::realm::ProfileField;
use woad_identity::registration::RequestStatus;
use woad_identity::text::trimmed;
use woad_identity::user::DistinguishedName;
use woad_identity::{DomainError, RequestId, UserId, realm};
use woad_ui::menu::Place;
use woad_ui::visitor::Visitor;

use super::decide::{decision, settle};
use super::line::{alike, alike_words, invited};
use super::outcome::{self, address};
use woad_ui::error::PageError;
use woad_ui::faults::Faults;
use woad_ui::input::{Input, Typed};
use woad_ui::moment::{self, Moment};
use woad_ui::shell::Shell;
use woad_ui::text::Lang;
use woad_ui::visit::Visit;
use woad_ui::{mail_words, page, profile_inputs};

const EMAIL: &str = "email";
/// The field with the email address that the page was loaded with.
const BEFORE: &str = "before";

#[derive(Template)]
#[template(path = "request.html")]
struct RequestTemplate {
    shell: Shell,
    csrf: String,
    by: String,
    id: String,
    outcomes: Vec<Safe<String>>,
    went_well: bool,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
    name: String,
    state: String,
    /// The details that the applicant entered, as pairs of label and value.
    facts: Vec<(String, String)>,
    since: Moment,
    groups: Vec<String>,
    notes: String,
    /// The possible duplicates: a description, the member's ID, and whether the applicant was asked about that account.
    alike: Vec<(Safe<String>, String, bool)>,
    /// The description of the applicant's invitation, if there was one.
    invited: Option<Safe<String>>,
    /// The delivery problem of the last email, if any.
    trouble: Option<String>,
    is_open: bool,
    /// The rejection reason that was entered.
    reason: String,
    /// Whether the applicant can be asked about another account.
    can_ask: bool,
    /// The input for the address to resend the email to, and the address to which it was sent.
    again: Option<(Input, String)>,
}

#[derive(Default)]
struct Said {
    status: StatusCode,
    notice: Option<String>,
    refusal: Option<String>,
    faults: Faults,
}

fn id(visit: &Visit) -> Result<RequestId, PageError> {
    let text = visit.call.path.first().map(String::as_str).unwrap_or_default();
    RequestId::parse(text).map_err(|_| visit.fail(PageFault::NotFound))
}

async fn draw(visitor: &Visitor, id: RequestId, said: Said) -> Result<Response, PageError> {
    let template = visitor.read(|view| template(visitor, view, id)).await?;
    let template = template.ok_or_else(|| visitor.visit.fail(PageFault::NotFound))?;
    let Said { status, notice, refusal, faults } = said;
    let shell = Shell { failed: status.is_client_error(), ..template.shell };
    Ok(page::show_console(status, &RequestTemplate { shell, notice, refusal, faults, ..template }))
}

fn facts(lang: Lang, one: &Application) -> Vec<(String, String)> {
    let row = &one.request.row;
    let mut all =
        vec![(lang.text("account-user-name"), row.user_name.clone()), (lang.text("account-email"), row.email.clone())];
    for given in &row.values {
        let label = ProfileField::parse(&given.field).map(|field| profile_inputs::label(lang, &field));
        all.push((label.unwrap_or_else(|| given.field.clone()), given.value.clone()));
    }
    if let Some(certificate) = &row.certificate {
        let subject = DistinguishedName::parse(&certificate.subject);
        let subject = subject.map_or_else(|_| certificate.subject.clone(), |name| name.readable());
        all.push((lang.text("account-identity-certificate"), subject));
    }
    all
}

fn template(visitor: &Visitor, view: &View<'_>, id: RequestId) -> Result<Option<RequestTemplate>, Abort> {
    let (lang, visit, caller) = (visitor.lang(), &visitor.visit, &visitor.caller);
    let Some(one) = registration::one(view, visitor.realm(), id, caller)? else { return Ok(None) };
    let row = &one.request.row;
    let (status, asked) = (row.status()?, row.member()?);
    let alike = if status.is_open() { alike(visit, view, row, caller)? } else { Vec::new() };
    let (outcomes, went_well) = outcome::told(visit, view, caller)?;
    let again = match status {
        RequestStatus::New => {
            let input = Input {
                value: visit.call.form.get(EMAIL).unwrap_or(&row.email).to_owned(),
                typed: Typed::Line("email"),
                ..Input::line(EMAIL, lang.text("register-email"), "off")
            };
            Some((input, row.email.clone()))
        }
        _ => None,
    };
    let shell = visitor.shell(view, Place::Requests)?;
    Ok(Some(RequestTemplate {
        csrf: shell.menu.as_ref().map(|menu| menu.csrf.clone()).unwrap_or_default(),
        by: visitor.id().to_string(),
        shell,
        id: id.to_string(),
        outcomes,
        went_well,
        notice: None,
        refusal: None,
        faults: Faults::none(),
        name: row.full_name(),
        state: lang.text(match status {
            RequestStatus::New => "requests-state-new",
            RequestStatus::Confirmed => "requests-state-confirmed",
            RequestStatus::Approved => "requests-state-approved",
            RequestStatus::Refused => "requests-state-refused",
        }),
        facts: facts(lang, &one),
        since: moment::minute(lang, row.created_ms),
        notes: row.notes.clone(),
        alike: alike.iter().map(|one| (alike_words(lang, one), one.id.to_string(), asked == Some(one.id))).collect(),
        invited: if status.is_open() { invited(visit, view, row)? } else { None },
        trouble: one
            .mail
            .as_ref()
            .filter(|_| !row.proved || !status.is_open())
            .and_then(|mail| mail_words::trouble(lang, mail)),
        is_open: status.is_open(),
        reason: visitor.form().get("reason").unwrap_or_default().to_owned(),
        can_ask: status == RequestStatus::Confirmed,
        again,
        groups: one.groups,
    }))
}

/// Handles `GET /requests/{id}`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    let notice = match visitor.asked("sent") {
        "again" => Some("requests-again-done"),
        "asked" => Some("requests-ask-done"),
        _ => None,
    };
    let said = Said { notice: notice.map(|key| visitor.lang().text(key)), ..Said::default() };
    draw(&visitor, id(&visitor.visit)?, said).await
}

/// Handles `POST /requests/{id}`.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let id = id(&visitor.visit)?;
    if visitor.only_shows() {
        return draw(&visitor, id, Said::default()).await;
    }
    match visitor.form().get("act") {
        Some("again") => send_again(&visitor, id).await,
        Some("ask") => ask(&visitor, id).await,
        _ => {
            let decision = decision(visitor.form()).ok_or_else(|| visitor.visit.fail(PageFault::BadRequest))?;
            let settled = settle(&visitor, id, &decision).await?;
            // A decided request needs no more attention, so return to the list.
            let path = if settled.refused.is_none() { "/requests".to_owned() } else { format!("/requests/{id}") };
            Ok(page::see_other(&address(&path, &decision, &[settled])))
        }
    }
}

/// Resends the email to the applicant, optionally to a corrected address.
async fn send_again(visitor: &Visitor, id: RequestId) -> Result<Response, PageError> {
    let (visit, caller) = (&visitor.visit, &visitor.caller);
    let fresh = Fresh::new(visit.random()?, visit.random()?);
    let sent = |name: &str| trimmed(visit.call.form.get(name).unwrap_or_default());
    let corrected = Some(sent(EMAIL)).filter(|email| *email != sent(BEFORE));
    let sent = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::send_again(tx, &realm, id, corrected, &fresh, caller)?.map(|done| Some(done.map(drop))))
    });
    let lang = visit.lang;
    let said = match sent.await?.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(()) => return Ok(page::see_other(&format!("/requests/{id}?sent=again"))),
        Err(SendAgainError::Invalid(_)) => {
            Said { faults: Faults::one(EMAIL, lang.text("register-no-email")), ..Said::default() }
        }
        Err(SendAgainError::EmailTaken) => {
            Said { faults: Faults::one(EMAIL, lang.text("requests-why-email")), ..Said::default() }
        }
        Err(SendAgainError::Mail(_)) => Said { refusal: Some(lang.text("requests-no-mail")), ..Said::default() },
        Err(SendAgainError::NoSuchRequest(_) | SendAgainError::NothingToSend(_) | SendAgainError::TooLate) => {
            Said { refusal: Some(lang.text("requests-final")), ..Said::default() }
        }
    };
    draw(visitor, id, Said { status: StatusCode::BAD_REQUEST, ..said }).await
}

/// Asks the applicant whether a member's account is theirs.
async fn ask(visitor: &Visitor, id: RequestId) -> Result<Response, PageError> {
    let (visit, caller) = (&visitor.visit, &visitor.caller);
    let member = visit.call.form.get("member").and_then(|id| UserId::parse(id).ok());
    let member = member.ok_or_else(|| visit.fail(PageFault::BadRequest))?;
    let fresh = Fresh::new(visit.random()?, visit.random()?);
    let asked = visitor.transact(|tx| {
        let Some(realm) = realm::get(tx, &visit.call.realm.key)? else { return Ok(TxDecision::NoWrite(None)) };
        Ok(registration::offer(tx, &realm, id, member, &fresh, caller)?.map(|done| Some(done.map(drop))))
    });
    let key = match asked.await?.ok_or_else(|| visit.fail(PageFault::Stale))? {
        Ok(()) => return Ok(page::see_other(&format!("/requests/{id}?sent=asked"))),
        Err(MergeError::Mail(_)) => "requests-no-mail",
        Err(error) => {
            tracing::info!(reason = DomainError::from(error).code, "could not ask the applicant about an existing account");
            "requests-final"
        }
    };
    let refusal = Some(visit.lang.text(key));
    draw(visitor, id, Said { status: StatusCode::CONFLICT, refusal, ..Said::default() }).await
}
