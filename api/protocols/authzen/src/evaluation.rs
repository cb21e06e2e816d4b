//! `POST /access/v1/evaluation` and `/evaluations`.

use std::cell::Cell;
use std::time::Duration;

use axum::response::Response;
use raft_store_core::{AbortError, StoreRequest, View};
use serde::Deserialize;
use serde_json::{Map, Value, json};
use woad_authorization::policy::{
    AccessDenial, DecisionClient, DenialReason, EvaluationRequest, PolicyEngine, PolicyResource,
};
use woad_http::{Problem, Services};

use crate::call::{AccessCall, DecisionCall, bad_request};
use crate::engine_cache::with_engine_within;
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
    /// Each is parsed separately, so that an invalid one does not fail the others.
    evaluations: Option<Vec<Value>>,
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

/// A complete evaluation, with the subject's ID if the subject is a user.
type Evaluation = (Option<String>, EvaluationRequest);

fn validate(parts: PartialEvaluation) -> Result<Evaluation, Problem> {
    parts.into_complete().and_then(|(subject, evaluation)| Ok((subject.into_user_id()?, evaluation)))
}

/// Decides evaluations in order until `semantic` stops. An invalid one is denied, with the error as its context.
fn decide_each<E>(
    evaluations: &[Result<Evaluation, Problem>],
    semantic: EvaluationSemantic,
    contact: &str,
    decide: impl Fn(&Evaluation) -> Result<Result<(), AccessDenial>, E>,
) -> Result<Vec<Value>, E> {
    let mut decisions = Vec::new();
    for evaluation in evaluations {
        let (permitted, decision) = match evaluation {
            Ok(evaluation) => decide(evaluation).map(|outcome| (outcome.is_ok(), decision_json(outcome, contact)))?,
            Err(problem) => {
                let error = json!({ "status": problem.status().as_u16(), "message": problem.detail() });
                (false, json!({ "decision": false, "context": { "error": error } }))
            }
        };
        decisions.push(decision);
        if semantic.stops_at(permitted) {
            break;
        }
    }
    Ok(decisions)
}

async fn evaluate_all(
    services: &Services,
    requester: &DecisionClient,
    request: &StoreRequest,
    max_staleness: Option<Duration>,
    contact: &str,
    evaluations: Vec<Result<Evaluation, Problem>>,
    semantic: EvaluationSemantic,
) -> Result<Vec<Value>, Problem> {
    let decide = |view: &View<'_>, engine: &PolicyEngine| -> Result<(Vec<Value>, bool), AbortError> {
        let has_unknown_user = Cell::new(false);
        let decisions = decide_each::<AbortError>(&evaluations, semantic, contact, |(user, evaluation)| {
            let Some(user) = user else { return Ok(Err(DenialReason::UnknownSubject.into())) };
            let outcome = requester.decide_cached(view, &services.query_cache, engine, user, evaluation)?;
            if outcome.as_ref().is_err_and(|denial| denial.reason == DenialReason::UnknownSubject) {
                has_unknown_user.set(true);
            }
            Ok(outcome)
        })?;
        Ok((decisions, has_unknown_user.get()))
    };
    // A user who is missing from older state may have been created since.
    let has_unknown_user = |decided: &(Vec<Value>, bool)| decided.1;
    let decided = with_engine_within(services, requester, request, max_staleness, decide, has_unknown_user).await?;
    // Anyone may register a client, so a client without policies must learn nothing, not even which users exist.
    let deny_all = || decide_each(&evaluations, semantic, contact, |_| Ok(Err(DenialReason::NoPolicies.into())));
    decided.map_or_else(deny_all, |(decisions, _)| Ok(decisions))
}

pub(crate) async fn evaluate(services: Services, DecisionCall(call): DecisionCall<PartialEvaluation>) -> Response {
    let decision = async {
        let evaluations = vec![Ok(validate(call.body)?)];
        let decisions = evaluate_all(
            &services,
            &call.requester,
            &call.request,
            call.max_staleness,
            &call.support_contact,
            evaluations,
            EvaluationSemantic::ExecuteAll,
        );
        Ok(decisions.await?.pop().unwrap_or_default())
    };
    call.request_id_echo.respond(decision.await)
}

pub(crate) async fn evaluate_batch(
    services: Services,
    DecisionCall(call): DecisionCall<EvaluateBatchRequest>,
) -> Response {
    let AccessCall { requester, max_staleness, request, support_contact: contact, body, request_id_echo: echo } = call;
    let EvaluateBatchRequest { subject, action, resource, context, evaluations, options } = body;
    let defaults = PartialEvaluation { subject, action, resource, context };
    let evaluations = evaluations.unwrap_or_default();
    if evaluations.is_empty() {
        let call = AccessCall {
            requester,
            max_staleness,
            request,
            support_contact: contact,
            body: defaults,
            request_id_echo: echo,
        };
        return evaluate(services, DecisionCall(call)).await;
    }
    // Each evaluation gets a copy of the defaults.
    let shared = json!([&defaults.resource, &defaults.context, &defaults.subject, &defaults.action]).to_string().len();
    if evaluations.len() > MAX_EVALUATIONS || shared * evaluations.len() > 4 * woad_http::limits::MAX_JSON_BYTES {
        return echo.respond(Err(bad_request(format!(
            "A request may have at most {MAX_EVALUATIONS} evaluations, and at most 4 MiB after the defaults \
             are applied to each"
        ))));
    }
    let parse = |item: Value| PartialEvaluation::deserialize(item).map_err(|error| bad_request(error.to_string()));
    let merged = evaluations.into_iter().map(|item| validate(parse(item)?.with_defaults(&defaults))).collect();
    let semantic = options.unwrap_or_default().evaluations_semantic;
    let decisions = evaluate_all(&services, &requester, &request, max_staleness, &contact, merged, semantic).await;
    echo.respond(decisions.map(|decisions| json!({ "evaluations": decisions })))
}
