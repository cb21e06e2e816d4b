//! Handlers for users' signatures of the acceptable use policy.

use axum::Json;
use raft_store_core::{Freshness, Read as _, Stored, Timestamp};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::rules::SignFor;
use woad_http::Problem;
use woad_identity::UserId;
use woad_identity::rules::{self, Terms};
use woad_identity::step::Step as _;
use woad_identity::user::{self, Users};

use super::{MAX_PAGE, change};
use crate::call::{Call, ClusterCall, bad};
use crate::rules::no_rules;

/// Maximum number of users to scan for one page.
const MAX_LOOKED_AT: usize = 10_000;

/// A user's signature of the acceptable use policy.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SignatureView {
    user: String,
    user_name: String,
    /// The time of signing; absent if the user has not signed or was asked to sign again.
    #[serde(skip_serializing_if = "Option::is_none")]
    signed_ms: Option<u64>,
    /// Whether the user has signed the current version.
    is_present: bool,
    /// The time from which the user is blocked unless they sign; absent if no signature is needed until there is a new
    /// version.
    #[serde(skip_serializing_if = "Option::is_none")]
    stop_ms: Option<u64>,
    /// Whether the user is blocked now.
    stopped: bool,
}

impl SignatureView {
    fn of(person: &Stored<Users>, terms: &Terms, now: Timestamp) -> Self {
        let signed_ms = rules::signed_ms(&person.row);
        let stopped = terms.stop(&person.row, now);
        Self {
            user: person.key.1.to_string(),
            user_name: person.row.user_name.clone(),
            signed_ms,
            is_present: signed_ms.is_some_and(|at| terms.is_for_them(at)),
            stop_ms: terms.stop_ms(&person.row).map(|at| if stopped { at.max(terms.since_ms) } else { at }),
            stopped,
        }
    }
}

/// One page of signatures.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SignaturePage {
    signatures: Vec<SignatureView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

/// Lists signatures. Service accounts and inactive users are excluded.
pub(crate) async fn list(call: Call) -> Result<Json<SignaturePage>, Problem> {
    let count = call.page_size(MAX_PAGE)?;
    let after = call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after: not a user id"))?;
    let all = match call.text("unsigned") {
        None | Some("false") => true,
        Some("true") => false,
        Some(_) => return Err(bad("unsigned must be true or false")),
    };
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        let seen = call.see(view, &realm)?;
        let terms = rules::get(view, &realm)?.ok_or_else(no_rules)?.terms;
        let (mut signatures, mut last, mut looked_at) = (Vec::new(), after, 0);
        loop {
            let some = seen.users(last, count)?;
            let is_last = some.len() < count;
            for person in &some {
                last = Some(person.key.1);
                looked_at += 1;
                if person.row.service_account || !user::is_active(&person.row, view.now()) {
                    continue;
                }
                let signature = SignatureView::of(person, &terms, view.now());
                if all || signature.stopped || !signature.is_present {
                    signatures.push(signature);
                }
                if signatures.len() == count {
                    return Ok(SignaturePage { signatures, next: last.map(|id| id.to_string()) });
                }
            }
            if is_last {
                return Ok(SignaturePage { signatures, next: None });
            }
            if looked_at >= MAX_LOOKED_AT {
                return Ok(SignaturePage { signatures, next: last.map(|id| id.to_string()) });
            }
        }
    });
    page.await.map(Json)
}

async fn shown(call: &ClusterCall, id: UserId, fresh: Freshness) -> Result<Json<SignatureView>, Problem> {
    let shown = call.view(fresh, |view| {
        let realm = call.realm(view)?.key;
        let person = call.see(view, &realm)?.user(id)?.ok_or_else(super::no_user)?;
        let terms = rules::get(view, &realm)?.ok_or_else(no_rules)?.terms;
        Ok(SignatureView::of(&person, &terms, view.now()))
    });
    shown.await.map(Json)
}

pub(crate) async fn sign(call: Call<SignFor>) -> Result<Json<SignatureView>, Problem> {
    let at_ms = call.body.signed_ms;
    let done = change(&call, |tx, realm, id| Ok(rules::sign_for(tx, &realm.key, id, at_ms, &call.caller).step()?));
    let done = done.await?;
    shown(&call, done.answer.0, Freshness::AtLeast(done.revision)).await
}

pub(crate) async fn ask(call: Call) -> Result<Json<SignatureView>, Problem> {
    let random = call.random()?;
    let asked =
        change(&call, |tx, realm, id| Ok(woad_enrolment::rules::ask(tx, realm, id, random, &call.caller).step()?));
    let done = asked.await?;
    shown(&call, done.answer.0, Freshness::AtLeast(done.revision)).await
}
