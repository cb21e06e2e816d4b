//! Handlers for the acceptable use policy (AUP), and for previewing the effect of a change to it.

use axum::Json;
use http::StatusCode;
use raft_store_core::Read as _;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::rules::SetRules;
use woad_http::{Problem, walk};
use woad_identity::DomainError;
use woad_identity::access::Right;
use woad_identity::rules::{self, Renewal, Rules, RulesPatch};
use woad_identity::step::Step as _;
use woad_identity::user::{self, Users};

use crate::call::{Call, ClusterCall, bad};

/// Maximum number of users to count. More would exceed the request's time limit.
const MAX_COUNTED: usize = 250_000;
/// The number of users to read at a time.
const PIECE: usize = 500;

/// An acceptable use policy.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RulesView {
    #[serde(skip_serializing_if = "String::is_empty")]
    url: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    text: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    description: String,
    validity_days: u32,
    reminder_days: Vec<u32>,
    created_ms: u64,
    /// The time at which this version took effect.
    since_ms: u64,
    /// The deadline for all users to sign this version.
    sign_by_ms: u64,
}

impl From<Rules> for RulesView {
    fn from(Rules { row, terms }: Rules) -> Self {
        Self {
            url: row.url,
            text: row.text,
            description: row.description,
            validity_days: terms.validity_days,
            reminder_days: row.reminder_days,
            created_ms: row.created_ms,
            since_ms: terms.since_ms,
            sign_by_ms: terms.until_ms,
        }
    }
}

/// The effect that a change to the acceptable use policy would have.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Effect {
    /// The number of users to whom the policy applies: all active users except service accounts. Absent, like `stopped`
    /// and `to_sign`, if there are too many users to count.
    #[serde(skip_serializing_if = "Option::is_none")]
    people: Option<usize>,
    /// The number of users who would be blocked immediately until they sign.
    #[serde(skip_serializing_if = "Option::is_none")]
    stopped: Option<usize>,
    /// The number of users who would have to sign by `sign_by_ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    to_sign: Option<usize>,
    sign_by_ms: u64,
}

pub(crate) fn no_rules() -> Problem {
    Problem::new(StatusCode::NOT_FOUND, "This realm has no acceptable use policy").of_kind("no-rules")
}

pub(crate) fn patch(body: &SetRules) -> Result<RulesPatch, Problem> {
    let renewal = match (body.keep_signatures.unwrap_or_default(), body.sign_by_ms) {
        (true, Some(_)) => return Err(bad("Specify only one of keep_signatures and sign_by_ms")),
        (true, None) => Renewal::Stay,
        (false, Some(0)) => Renewal::AtOnce,
        (false, Some(at)) => Renewal::By(at),
        (false, None) => Renewal::Usual,
    };
    Ok(RulesPatch {
        url: body.url.clone(),
        text: body.text.clone(),
        description: body.description.clone(),
        validity_days: body.validity_days,
        reminder_days: body.reminder_days.clone(),
        renewal,
    })
}

pub(crate) async fn show(call: Call) -> Result<Json<RulesView>, Problem> {
    call.read(|view| Ok(rules::get(view, &call.realm(view)?.key)?.ok_or_else(no_rules)?))
        .await
        .map(|rules| Json(rules.into()))
}

pub(crate) async fn set(call: Call<SetRules>) -> Result<Json<RulesView>, Problem> {
    let patch = patch(&call.body)?;
    let done = call.transact(|tx| Ok(rules::set(tx, &call.realm(tx)?.key, &patch, &call.caller).step()?));
    Ok(Json(done.await?.answer.into()))
}

pub(crate) async fn remove(call: Call) -> Result<(), Problem> {
    call.transact(|tx| Ok(rules::remove(tx, &call.realm(tx)?.key, &call.caller).step()?)).await?;
    Ok(())
}

pub(crate) async fn effect(call: Call<SetRules>) -> Result<Json<Effect>, Problem> {
    let patch = patch(&call.body)?;
    let planned = call.read(|view| {
        let realm = call.realm(view)?.key;
        call.see(view, &realm)?;
        let planned = rules::plan(view, &realm, &patch)?.map_err(|error| Problem::from(DomainError::from(error)))?;
        let before = rules::get(view, &realm)?.map(|rules| rules.terms);
        Ok((realm, before, planned.terms, view.now()))
    });
    let (realm, before, after, now) = planned.await?;
    let ClusterCall { running, caller, request, .. } = &*call;
    let who = (&realm, caller, Right::ReadPeople);
    // For each user: whether they are blocked immediately, and whether they must sign soon.
    let counted = walk::<Users, _>(
        &running.services.store,
        request,
        who,
        MAX_COUNTED,
        |seen, last| seen.users(last.map(|key| key.1), PIECE),
        |_, person| {
            if person.row.service_account || !user::is_active(&person.row, now) {
                return Ok(None);
            }
            let goes_on = !before.is_some_and(|terms| terms.stop(&person.row, now));
            let signs_soon = after.stop_ms(&person.row).is_some_and(|at| at <= after.until_ms);
            Ok(Some((goes_on && after.stop(&person.row, now), goes_on && signs_soon)))
        },
    );
    let counted = counted.await.map_err(Problem::from)?;
    let count =
        |which: fn(&(bool, bool)) -> bool| counted.as_ref().map(|all| all.iter().filter(|one| which(one)).count());
    Ok(Json(Effect {
        people: count(|_| true),
        stopped: count(|(stopped, _)| *stopped),
        to_sign: count(|(_, to_sign)| *to_sign),
        sign_by_ms: after.until_ms,
    }))
}
