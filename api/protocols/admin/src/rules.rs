//! Rules of use, and what a change of them would do.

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

/// People who are counted: more would take longer than a request may.
const MAX_COUNTED: usize = 250_000;
/// People that are read at once.
const PIECE: usize = 500;

/// Rules of use.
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
    /// Since when this version counts.
    since_ms: u64,
    /// By when everybody has, or had, to sign it.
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

/// What a change would do.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Effect {
    /// Whom the rules concern: everybody who may act, but for service accounts. Absent, as the two below: there are too many to be
    /// counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    people: Option<usize>,
    /// How many of them would be stopped at once, until they sign.
    #[serde(skip_serializing_if = "Option::is_none")]
    stopped: Option<usize>,
    /// How many would have to sign by `sign_by_ms`.
    #[serde(skip_serializing_if = "Option::is_none")]
    to_sign: Option<usize>,
    sign_by_ms: u64,
}

pub(crate) fn no_rules() -> Problem {
    Problem::new(StatusCode::NOT_FOUND, "This realm has no rules of use").of_kind("no-rules")
}

pub(crate) fn patch(body: &SetRules) -> Result<RulesPatch, Problem> {
    let renewal = match (body.keep_signatures.unwrap_or_default(), body.sign_by_ms) {
        (true, Some(_)) => return Err(bad("Only one of keep_signatures and sign_by_ms")),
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
    // For each person: whether they are stopped at once, and whether they have to sign soon.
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
