//! Handlers for registration requests.

use std::collections::BTreeMap;

use axum::Json;
use raft_store_core::{Freshness, Stored, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::registration::{ApproveRegistration, OfferRegistration, RefuseRegistration, ResendRegistration};
use woad_enrolment::letter::Fresh;
use woad_enrolment::registration::{self, Decision, NoSuchRequest, decide, offer, send_again, similar};
use woad_http::Problem;
use woad_identity::outbox::{Message, State};
use woad_identity::realm::Realms;
use woad_identity::registration::{RegistrationRequests, RequestStatus, get};
use woad_identity::step::{Step, Stop};
use woad_identity::text::fold;
use woad_identity::{DomainError, RequestId};

use crate::call::{Call, ClusterCall, bad};
use crate::users::{UserRef, parts};

/// A registration request.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RegistrationView {
    id: String,
    /// `new` (the email address is not verified yet), `confirmed` (awaiting a decision), `approved` or `refused`.
    status: &'static str,
    user_name: String,
    given_name: String,
    family_name: String,
    email: String,
    /// Whether the email address was verified through the emailed link.
    email_verified: bool,
    /// The applicant's reason for joining.
    #[serde(skip_serializing_if = "String::is_empty")]
    notes: String,
    /// The additional fields that the realm requests, by field name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    values: BTreeMap<String, String>,
    /// The subject of the certificate that the applicant presented.
    #[serde(skip_serializing_if = "Option::is_none")]
    certificate: Option<String>,
    /// The full names of the groups that the applicant wants to join.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    groups: Vec<String>,
    /// The ID that the account has, or will have.
    user: String,
    created_ms: u64,
    /// The time of the last status change.
    changed_ms: u64,
    /// The delivery state of the last email to the applicant: `waiting`, `under-way`, `in-doubt`, `sent`, `failed`,
    /// `dropped` or `replaced`.
    #[serde(skip_serializing_if = "Option::is_none")]
    mail: Option<&'static str>,
    /// The mail server's last response.
    #[serde(skip_serializing_if = "Option::is_none")]
    mail_answer: Option<String>,
    /// The reason why the request was rejected.
    #[serde(skip_serializing_if = "String::is_empty")]
    reason: String,
    /// Existing users who may be the applicant. Included only when a single request is shown.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    similar: Vec<SimilarView>,
}

/// An existing user who may be the applicant.
#[derive(Serialize, JsonSchema)]
struct SimilarView {
    user: String,
    user_name: String,
    /// The matching property: `certificate`, `certificate-name` (the same name from another certificate authority),
    /// `address` or `name`.
    by: &'static str,
}

/// A list of registration requests, oldest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct RegistrationList {
    registrations: Vec<RegistrationView>,
}

fn view_of(view: &View<'_>, request: Stored<RegistrationRequests>) -> Result<RegistrationView, Stop<Problem>> {
    let shown = registration::show(view, request)?;
    let (id, row) = (shown.request.key.1, shown.request.row);
    let mail = shown.mail.as_ref().map(Message::state).transpose()?;
    Ok(RegistrationView {
        id: id.to_string(),
        status: row.status()?.name(),
        user: row.account()?.to_string(),
        email_verified: row.proved,
        values: row.values.into_iter().map(|given| (given.field, given.value)).collect(),
        certificate: row.certificate.map(|certificate| certificate.subject),
        groups: shown.groups,
        created_ms: row.created_ms,
        changed_ms: row.changed_ms,
        mail: mail.map(State::name),
        mail_answer: shown.mail.map(|mail| mail.answer).filter(|answer| !answer.is_empty()),
        user_name: row.user_name,
        given_name: row.given_name,
        family_name: row.family_name,
        email: row.email,
        notes: row.notes,
        reason: row.reason,
        similar: Vec::new(),
    })
}

fn none() -> Problem {
    DomainError::from(NoSuchRequest).into()
}

/// Finds the registration request that the path specifies by ID, user name or email address. If several match, the
/// pending one is chosen.
fn named(
    call: &ClusterCall,
    view: &View<'_>,
    realm: &Stored<Realms>,
) -> Result<Stored<RegistrationRequests>, Stop<Problem>> {
    let name = call.parameter(1);
    if let Ok(id) = RequestId::parse(name) {
        return Ok(get(view, &realm.key, id)?.ok_or_else(none)?);
    }
    let name = fold::word(name);
    let mut found = registration::list(view, realm, &RequestStatus::ALL, &call.caller)?;
    found.retain(|one| fold::user_name(&one.row.user_name) == name || fold::email(&one.row.email) == name);
    if found.iter().any(|one| one.row.status().is_ok_and(RequestStatus::is_open)) {
        found.retain(|one| one.row.status().is_ok_and(RequestStatus::is_open));
    }
    match <[_; 1]>::try_from(found) {
        Ok([one]) => Ok(one),
        Err(others) if others.is_empty() => Err(none().into()),
        Err(_) => Err(bad("several registrations have this user name or email address: specify one by its ID").into()),
    }
}

/// Lists registration requests. Without a status filter, lists the pending requests.
pub(crate) async fn list(call: Call) -> Result<Json<RegistrationList>, Problem> {
    let wanted = match call.text("status") {
        None => vec![RequestStatus::New, RequestStatus::Confirmed],
        Some(name) => {
            let known = RequestStatus::ALL.into_iter().find(|status| status.name() == name);
            vec![known.ok_or_else(|| bad("status must be new, confirmed, approved or refused"))?]
        }
    };
    let found = call.view(call.freshness(), |view| {
        let found = registration::list(view, &call.realm(view)?, &wanted, &call.caller)?;
        found.into_iter().map(|request| view_of(view, request)).collect::<Result<Vec<_>, _>>()
    });
    Ok(Json(RegistrationList { registrations: found.await? }))
}

pub(crate) async fn show(call: Call) -> Result<Json<RegistrationView>, Problem> {
    let shown = call.view(call.freshness(), |view| {
        let realm = call.realm(view)?;
        let (request, seen) = (named(&call, view, &realm)?, call.see(view, &realm.key)?);
        let mut alike = Vec::new();
        for (member, likeness) in similar(view, &realm.key, &request.row)? {
            let user_name = seen.user(member)?.map(|user| user.row.user_name).unwrap_or_default();
            alike.push(SimilarView { user: member.to_string(), user_name, by: likeness.name() });
        }
        Ok(RegistrationView { similar: alike, ..view_of(view, request)? })
    });
    shown.await.map(Json)
}

/// Changes the registration request in the path, and returns the updated request.
async fn change(
    call: &ClusterCall,
    mut step: impl FnMut(
        &mut Tx<'_>,
        &Stored<Realms>,
        RequestId,
        &Fresh,
    ) -> Result<Stored<RegistrationRequests>, Stop<Problem>>
    + Send,
) -> Result<Json<RegistrationView>, Problem> {
    let id = call.read(|view| Ok(named(call, view, &call.realm(view)?)?.key.1)).await?;
    let fresh = Fresh::new(call.random()?, call.random()?);
    let done = call.transact(|tx| step(tx, &call.realm(tx)?, id, &fresh)).await?;
    let shown = call.view(Freshness::AtLeast(done.revision), |view| view_of(view, done.answer.clone()));
    shown.await.map(Json)
}

pub(crate) async fn approve(call: Call<ApproveRegistration>) -> Result<Json<RegistrationView>, Problem> {
    let decision = Decision::Approve { labels: parts(&call.body.labels) };
    change(&call, |tx, realm, id, fresh| Ok(decide(tx, realm, id, &decision, fresh, &call.caller).step()?)).await
}

pub(crate) async fn refuse(call: Call<RefuseRegistration>) -> Result<Json<RegistrationView>, Problem> {
    let decision = Decision::Refuse { reason: call.body.reason.clone(), tell: !call.body.silent };
    change(&call, |tx, realm, id, fresh| Ok(decide(tx, realm, id, &decision, fresh, &call.caller).step()?)).await
}

pub(crate) async fn resend(call: Call<ResendRegistration>) -> Result<Json<RegistrationView>, Problem> {
    let corrected = call.body.email.as_deref();
    change(&call, |tx, realm, id, fresh| Ok(send_again(tx, realm, id, corrected, fresh, &call.caller).step()?)).await
}

pub(crate) async fn offer_account(call: Call<OfferRegistration>) -> Result<Json<RegistrationView>, Problem> {
    let member = UserRef::lenient(&call.body.user);
    change(&call, |tx, realm, id, fresh| {
        let member = member.find(call.see(tx, &realm.key)?)?.key.1;
        Ok(offer(tx, realm, id, member, fresh, &call.caller).step()?)
    })
    .await
}
