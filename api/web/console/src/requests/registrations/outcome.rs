//! The outcomes of registration requests that were just decided. The page's URL lists the requests, and they are read
//! again, so that the page shows their true state even when it is reloaded.

use askama::filters::Safe;
use raft_store_core::{AbortError, View};
use woad_enrolment::group_request::display_name;
use woad_enrolment::registration::{self, DecideRegistrationError, RegistrationDecision, RegistrationNotFoundError};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::registration::{RegistrationRequest, RequestStatus};
use woad_identity::{ClassifiedError, RequestId};

use super::PAGE_SIZE;
use woad_ui::html::{message_with_text, message_with_two_texts, plain};
use woad_ui::i18n::Lang;
use woad_ui::page_request::PageRequest;

/// The query parameter that lists the requests, each with an error code if its decision failed.
const OUTCOMES_PARAM: &str = "done";

/// The outcome of deciding one request.
pub(super) struct DecisionOutcome {
    pub(super) id: RequestId,
    /// The error code; `None` if the decision was applied.
    pub(super) error_code: Option<&'static str>,
}

impl DecisionOutcome {
    pub(super) fn new(id: RequestId, result: &Result<(), DecideRegistrationError>) -> Self {
        Self { id, error_code: result.as_ref().err().map(|error| error.kind().1) }
    }
}

/// Returns the URL of a page that reports these outcomes.
pub(super) fn outcomes_url(path: &str, decision: &RegistrationDecision, outcomes: &[DecisionOutcome]) -> String {
    let desired = match decision {
        RegistrationDecision::Approve { .. } => "approve",
        RegistrationDecision::Reject { .. } => "refuse",
    };
    let format_outcome = |outcome: &DecisionOutcome| match outcome.error_code {
        Some(code) => format!("{}:{code}", outcome.id),
        None => outcome.id.to_string(),
    };
    let outcomes: Vec<String> = outcomes.iter().map(format_outcome).collect();
    format!("{path}?wanted={desired}&{OUTCOMES_PARAM}={}", outcomes.join(","))
}

/// Returns the name of the user who decided the request, if that is not the caller.
fn other_decider(
    page_request: &PageRequest,
    view: &View<'_>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Option<String>, AbortError> {
    let Some(decider) = row.decided_by()?.filter(|decider| caller.user_id() != Some(*decider)) else { return Ok(None) };
    match access::authorize_read(view, &page_request.call.realm.key, caller, Permission::SearchUsers) {
        Ok(access) => Ok(access.user(decider)?.map(|user| display_name(&user.row))),
        Err(abort) if abort.denial().is_some() => Ok(None),
        Err(abort) => Err(abort),
    }
}

fn describe_decision(
    lang: Lang,
    name: &str,
    decider_name: Option<&str>,
    [without_decider, with_decider]: [&str; 2],
) -> Safe<String> {
    match decider_name {
        Some(decider_name) => message_with_two_texts(lang, with_decider, ("name", name), ("by", decider_name)),
        None => message_with_text(lang, without_decider, "name", name),
    }
}

/// Returns a sentence for each request in the URL, and whether all of them were decided as intended.
pub(super) fn describe_outcomes(
    page_request: &PageRequest,
    view: &View<'_>,
    caller: &Caller,
) -> Result<(Vec<Safe<String>>, bool), AbortError> {
    let lang = page_request.lang;
    let query = &page_request.call.query;
    let desired = if query.get("wanted") == Some("refuse") { RequestStatus::Rejected } else { RequestStatus::Approved };
    let mut outcomes = Vec::new();
    let mut went_well = true;
    for part in query.get(OUTCOMES_PARAM).unwrap_or_default().split(',').take(PAGE_SIZE) {
        let (id, code) = part.split_once(':').unwrap_or((part, ""));
        let Ok(id) = RequestId::parse(id) else { continue };
        let Some(registration) = registration::find_request(view, &page_request.call.realm.key, id, caller)? else {
            // Without this error code, the URL was made up.
            if code == RegistrationNotFoundError.kind().1 {
                outcomes.push(plain(&lang.text("requests-changed")));
                went_well = false;
            }
            continue;
        };
        let row = &registration.request.row;
        let status = registration.request.row.status()?;
        let name = row.full_name();
        went_well &= status == desired;
        let decider_name = other_decider(page_request, view, row, caller)?;
        outcomes.push(match status {
            RequestStatus::Approved => {
                describe_decision(lang, &name, decider_name.as_deref(), ["requests-approved", "requests-approved-by"])
            }
            RequestStatus::Rejected => {
                describe_decision(lang, &name, decider_name.as_deref(), ["requests-rejected", "requests-rejected-by"])
            }
            RequestStatus::New | RequestStatus::Confirmed => {
                let reason = lang.text(match code {
                    "name-taken" => "requests-name-taken",
                    "email-taken" => "requests-email-taken",
                    "identity-taken" => "requests-certificate-taken",
                    "erased" => "requests-explain-erased",
                    _ => "requests-explain-other",
                });
                message_with_two_texts(lang, "requests-waits-on", ("name", &name), ("reason", &reason))
            }
        });
    }
    Ok((outcomes, went_well))
}
