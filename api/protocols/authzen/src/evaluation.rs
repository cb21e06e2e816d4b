//! `POST /access/v1/evaluation` and `/evaluations`.

use axum::response::Response;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use woad_authorization::policy::{Asker, Denial, Question, Reason, Resource};
use woad_http::{Problem, Services};

use crate::call::{AccessCall, bad};
use crate::engines::with_engine;
use crate::request::{Action, Parts, Subject};

/// The maximum number of evaluations in one request. All are decided against the same state.
const MAX_EVALUATIONS: usize = 200;

/// Determines when a batch stops evaluating.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Semantic {
    #[default]
    ExecuteAll,
    DenyOnFirstDeny,
    PermitOnFirstPermit,
}

impl Semantic {
    const fn ends_at(self, permitted: bool) -> bool {
        matches!((self, permitted), (Self::DenyOnFirstDeny, false) | (Self::PermitOnFirstPermit, true))
    }
}

#[derive(Default, Deserialize)]
struct Options {
    #[serde(default)]
    evaluations_semantic: Semantic,
}

/// A batch of evaluations, with the default values that they share.
#[derive(Deserialize)]
pub(crate) struct Several {
    subject: Option<Subject>,
    action: Option<Action>,
    resource: Option<Resource>,
    context: Option<Map<String, Value>>,
    evaluations: Option<Vec<Parts>>,
    options: Option<Options>,
}

/// Builds the JSON for one decision. A permit has no `context`, because a client may reject a context that it does not
/// understand.
fn decision(decided: Result<(), Denial>, contact: &str) -> Value {
    let Err(denial) = decided else { return json!({ "decision": true }) };
    let mut context = json!(denial);
    if let Some(context) = context.as_object_mut().filter(|_| !contact.is_empty()) {
        context.insert("contact".to_owned(), contact.into());
    }
    json!({ "decision": false, "context": context })
}

async fn decide(
    services: &Services,
    (asker, request, contact): (&Asker, &raft_store_core::Request, &str),
    all: impl Iterator<Item = Parts>,
    semantic: Semantic,
) -> Result<Vec<Value>, Problem> {
    let whole = |parts: Parts| parts.whole().and_then(|(subject, question)| Ok((subject.person()?, question)));
    let questions: Vec<(Option<String>, Question)> = all.map(whole).collect::<Result<_, _>>()?;
    let decided = with_engine(services, (asker, request), |view, engine| {
        let mut answers = Vec::new();
        for (person, question) in &questions {
            let decided = match person {
                Some(person) => asker.decide(view, engine, person, question)?,
                None => Err(Reason::UnknownSubject.into()),
            };
            let ends = semantic.ends_at(decided.is_ok());
            answers.push(decided);
            if ends {
                break;
            }
        }
        Ok(answers)
    });
    // Anyone may register a client, so a client without policies must learn nothing, not even which users exist.
    let none = || vec![Err(Reason::NoPolicies.into()); if semantic.ends_at(false) { 1 } else { questions.len() }];
    Ok(decided.await?.unwrap_or_else(none).into_iter().map(|decided| decision(decided, contact)).collect())
}

pub(crate) async fn one(services: Services, call: AccessCall<Parts>) -> Response {
    let answers =
        decide(&services, (&call.asker, &call.request, &call.contact), [call.body].into_iter(), Semantic::ExecuteAll)
            .await;
    call.echo.answer(answers.map(|mut answers| answers.pop().unwrap_or_default()))
}

pub(crate) async fn several(services: Services, call: AccessCall<Several>) -> Response {
    let AccessCall { asker, request, contact, body, echo } = call;
    let Several { subject, action, resource, context, evaluations, options } = body;
    let (defaults, evaluations) = (Parts { subject, action, resource, context }, evaluations.unwrap_or_default());
    if evaluations.is_empty() {
        return one(services, AccessCall { asker, request, contact, body: defaults, echo }).await;
    }
    // Each evaluation gets a copy of the defaults.
    let shared = json!([&defaults.resource, &defaults.context, &defaults.subject, &defaults.action]).to_string().len();
    if evaluations.len() > MAX_EVALUATIONS || shared * evaluations.len() > 4 * woad_http::limits::MAX_JSON_BYTES {
        return echo.answer(Err(bad(format!(
            "A request may have at most {MAX_EVALUATIONS} evaluations, and at most 4 MiB after the defaults \
             are applied to each"
        ))));
    }
    let (all, semantic) =
        (evaluations.into_iter().map(|parts| parts.or(&defaults)), options.unwrap_or_default().evaluations_semantic);
    let answers = decide(&services, (&asker, &request, &contact), all, semantic).await;
    echo.answer(answers.map(|answers| json!({ "evaluations": answers })))
}
