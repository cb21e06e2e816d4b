//! The outcomes of registration requests that were just decided. The page's URL lists the requests, and they are read
//! again, so that the page shows their true state even when it is reloaded.

use askama::filters::Safe;
use raft_store_core::{Abort, View};
use woad_enrolment::group_request::called;
use woad_enrolment::registration::{self, DecideError, Decision, NoSuchRequest};
use woad_identity::access::{self, Caller, Right};
use woad_identity::registration::{RegistrationRequest, RequestStatus};
use woad_identity::{Refusal, RequestId};

use super::LISTED;
use woad_ui::html::{around, around_two, plain};
use woad_ui::text::Lang;
use woad_ui::visit::Visit;

/// The query parameter that lists the requests, each with an error code if its decision failed.
const DONE: &str = "done";

/// The outcome of deciding one request.
pub(super) struct Settled {
    pub(super) id: RequestId,
    /// The error code; `None` if the decision was applied.
    pub(super) refused: Option<&'static str>,
}

impl Settled {
    pub(super) fn new(id: RequestId, done: &Result<(), DecideError>) -> Self {
        Self { id, refused: done.as_ref().err().map(|error| error.kind().1) }
    }
}

/// Returns the URL of a page that reports these outcomes.
pub(super) fn address(path: &str, decision: &Decision, all: &[Settled]) -> String {
    let wanted = match decision {
        Decision::Approve { .. } => "approve",
        Decision::Refuse { .. } => "refuse",
    };
    let one = |settled: &Settled| match settled.refused {
        Some(code) => format!("{}:{code}", settled.id),
        None => settled.id.to_string(),
    };
    let all: Vec<String> = all.iter().map(one).collect();
    format!("{path}?wanted={wanted}&{DONE}={}", all.join(","))
}

/// Returns the name of the user who decided the request, if that is not the caller.
fn somebody_else(
    visit: &Visit,
    view: &View<'_>,
    row: &RegistrationRequest,
    caller: &Caller,
) -> Result<Option<String>, Abort> {
    let Some(decider) = row.decided_by()?.filter(|decider| caller.person() != Some(*decider)) else { return Ok(None) };
    match access::see(view, &visit.call.realm.key, caller, Right::FindPeople) {
        Ok(seen) => Ok(seen.user(decider)?.map(|person| called(&person.row))),
        Err(abort) if abort.denial().is_some() => Ok(None),
        Err(abort) => Err(abort),
    }
}

fn decided(lang: Lang, name: &str, by: Option<&str>, [alone, with_decider]: [&str; 2]) -> Safe<String> {
    match by {
        Some(by) => around_two(lang, with_decider, ("name", name), ("by", by)),
        None => around(lang, alone, "name", name),
    }
}

/// Returns a sentence for each request in the URL, and whether all of them were decided as intended.
pub(super) fn told(visit: &Visit, view: &View<'_>, caller: &Caller) -> Result<(Vec<Safe<String>>, bool), Abort> {
    let (lang, query) = (visit.lang, &visit.call.query);
    let wanted = if query.get("wanted") == Some("refuse") { RequestStatus::Refused } else { RequestStatus::Approved };
    let (mut all, mut went_well) = (Vec::new(), true);
    for part in query.get(DONE).unwrap_or_default().split(',').take(LISTED) {
        let (id, code) = part.split_once(':').unwrap_or((part, ""));
        let Ok(id) = RequestId::parse(id) else { continue };
        let Some(one) = registration::one(view, &visit.call.realm.key, id, caller)? else {
            // Without this error code, the URL was made up.
            if code == NoSuchRequest.kind().1 {
                all.push(plain(&lang.text("requests-final")));
                went_well = false;
            }
            continue;
        };
        let (row, status) = (&one.request.row, one.request.row.status()?);
        let name = row.full_name();
        went_well &= status == wanted;
        let by = somebody_else(visit, view, row, caller)?;
        all.push(match status {
            RequestStatus::Approved => {
                decided(lang, &name, by.as_deref(), ["requests-approved", "requests-approved-by"])
            }
            RequestStatus::Refused => decided(lang, &name, by.as_deref(), ["requests-refused", "requests-refused-by"]),
            RequestStatus::New | RequestStatus::Confirmed => {
                let why = lang.text(match code {
                    "name-taken" => "requests-why-name",
                    "email-taken" => "requests-why-email",
                    "identity-taken" => "requests-why-certificate",
                    "erased" => "requests-why-erased",
                    _ => "requests-why-other",
                });
                around_two(lang, "requests-waits-on", ("name", &name), ("why", &why))
            }
        });
    }
    Ok((all, went_well))
}
