//! `POST /access/v1/evaluation` and `/evaluations`.

use axum::response::Response;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use woad_authorization::policy::{AccessDenial, DecisionClient, DenialReason, EvaluationRequest, PolicyResource};
use woad_http::{Problem, Services};

use crate::call::{AccessCall, bad_request};
use crate::engine_cache::with_engine;
use crate::request::{Action, PartialEvaluation, Subject};

/// The maximum number of evaluations in one request. All are decided against the same state.
const MAX_EVALUATIONS: usize = 200;

/// Determines when a batch stops evaluating.
#[derive(Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
enum EvaluationSemantic {
    #[default]
    ExecuteAll,
    DenyOnFirstDeny,
    PermitOnFirstPermit,
}

impl EvaluationSemantic {
    const fn stops_at(self, permitted: bool) -> bool {
        matches!((self, permitted), (Self::DenyOnFirstDeny, false) | (Self::PermitOnFirstPermit, true))
    }
}

#[derive(Default, Deserialize)]
struct BatchOptions {
    #[serde(default)]
    evaluations_semantic: EvaluationSemantic,
}

/// A batch of evaluations, with the default values that they share.
#[derive(Deserialize)]
pub(crate) struct EvaluateBatchRequest {
    subject: Option<Subject>,
    action: Option<Action>,
    resource: Option<PolicyResource>,
    context: Option<Map<String, Value>>,
    evaluations: Option<Vec<PartialEvaluation>>,
    options: Option<BatchOptions>,
}

/// Builds the JSON for one decision. A permit has no `context`, because a client may reject a context that it does not
/// understand.
fn decision_json(outcome: Result<(), AccessDenial>, contact: &str) -> Value {
    let Err(denial) = outcome else { return json!({ "decision": true }) };
    let mut context = json!(denial);
    if let Some(context) = context.as_object_mut().filter(|_| !contact.is_empty()) {
        context.insert("contact".to_owned(), contact.into());
    }
    json!({ "decision": false, "context": context })
}

async fn evaluate_all(
    services: &Services,
    requester: &DecisionClient,
    request: &raft_store_core::StoreRequest,
    contact: &str,
    partial_evaluations: impl Iterator<Item = PartialEvaluation>,
    semantic: EvaluationSemantic,
) -> Result<Vec<Value>, Problem> {
    let validate = |parts: PartialEvaluation| {
        parts.into_complete().and_then(|(subject, evaluation)| Ok((subject.into_user_id()?, evaluation)))
    };
    let evaluations: Vec<(Option<String>, EvaluationRequest)> =
        partial_evaluations.map(validate).collect::<Result<_, _>>()?;
    let outcome = with_engine(services, requester, request, |view, engine| {
        let mut decisions = Vec::new();
        for (user, evaluation) in &evaluations {
            let outcome = match user {
                Some(user) => requester.decide(view, engine, user, evaluation)?,
                None => Err(DenialReason::UnknownSubject.into()),
            };
            let stop = semantic.stops_at(outcome.is_ok());
            decisions.push(outcome);
            if stop {
                break;
            }
        }
        Ok(decisions)
    });
    // Anyone may register a client, so a client without policies must learn nothing, not even which users exist.
    let deny_all = || {
        let permitted = false;
        vec![Err(DenialReason::NoPolicies.into()); if semantic.stops_at(permitted) { 1 } else { evaluations.len() }]
    };
    Ok(outcome.await?.unwrap_or_else(deny_all).into_iter().map(|outcome| decision_json(outcome, contact)).collect())
}

pub(crate) async fn evaluate(services: Services, call: AccessCall<PartialEvaluation>) -> Response {
    let decisions = evaluate_all(
        &services,
        &call.requester,
        &call.request,
        &call.support_contact,
        [call.body].into_iter(),
        EvaluationSemantic::ExecuteAll,
    )
    .await;
    call.request_id_echo.respond(decisions.map(|mut decisions| decisions.pop().unwrap_or_default()))
}

pub(crate) async fn evaluate_batch(services: Services, call: AccessCall<EvaluateBatchRequest>) -> Response {
    let AccessCall { requester, request, support_contact: contact, body, request_id_echo: echo } = call;
    let EvaluateBatchRequest { subject, action, resource, context, evaluations, options } = body;
    let defaults = PartialEvaluation { subject, action, resource, context };
    let evaluations = evaluations.unwrap_or_default();
    if evaluations.is_empty() {
        return evaluate(
            services,
            AccessCall { requester, request, support_contact: contact, body: defaults, request_id_echo: echo },
        )
        .await;
    }
    // Each evaluation gets a copy of the defaults.
    let shared = json!([&defaults.resource, &defaults.context, &defaults.subject, &defaults.action]).to_string().len();
    if evaluations.len() > MAX_EVALUATIONS || shared * evaluations.len() > 4 * woad_http::limits::MAX_JSON_BYTES {
        return echo.respond(Err(bad_request(format!(
            "A request may have at most {MAX_EVALUATIONS} evaluations, and at most 4 MiB after the defaults \
             are applied to each"
        ))));
    }
    let merged = evaluations.into_iter().map(|parts| parts.with_defaults(&defaults));
    let semantic = options.unwrap_or_default().evaluations_semantic;
    let decisions = evaluate_all(&services, &requester, &request, &contact, merged, semantic).await;
    echo.respond(decisions.map(|decisions| json!({ "evaluations": decisions })))
}
