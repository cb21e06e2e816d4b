//! Handlers for identity sources.

use axum::Json;
use raft_store_core::Revision;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::idm::{
    CreateManager, CreateScimKey, MovePerson, SHOW, Settings, Synchronise, TryManager, UpdateManager,
};
use woad_connectors::trial::{self, Findings, Tried};
use woad_connectors::{Asker, with_key};
use woad_http::Problem;
use woad_identity::opaque::OpaqueToken;
use woad_identity::step::Step;
use woad_identity::{DomainError, GroupId, ManagerId, UserId};
use woad_identity_sources::lint::Finding;
use woad_identity_sources::{Change, LOCAL, Preview, Source, Status, keys, runs};

use crate::answer::Created;
use crate::call::{Call, ClusterCall, bad, not_found};
use crate::users::{UserRef, UserView};

/// Maximum number of users per page.
const MAX_PAGE: usize = 500;

fn no_manager() -> Problem {
    not_found("identity source", "no-such-identity-manager")
}

fn named(text: &str) -> Result<ManagerId, Problem> {
    ManagerId::parse(&text.to_ascii_lowercase()).map_err(|_| no_manager())
}

pub(crate) fn change(preset: Option<&str>, settings: &Settings, if_revision: Option<Revision>) -> Change {
    let values = settings.iter().map(|(name, value)| (name.clone(), value.as_ref().map(|value| value.0.clone())));
    Change { preset: preset.map(str::to_owned), values: values.collect(), if_revision }
}

/// Builds the context for contacting an identity source. Checks that the realm exists, because nothing else does before
/// the source is contacted.
async fn asker(call: &ClusterCall) -> Result<Asker<'_>, Problem> {
    call.read(|view| call.realm(view).map(drop)).await?;
    Ok(Asker { services: &call.running.services, request: call.request.clone(), caller: call.caller.clone() })
}

fn passed<T>(tried: Tried<T>) -> Result<T, Problem> {
    Ok(tried?.map_err(DomainError::from)?)
}

async fn shown(call: &ClusterCall, id: &ManagerId) -> Result<Status, Problem> {
    call.read(|view| {
        Ok(woad_identity_sources::status(view, &call.realm(view)?, id, &call.caller)?.ok_or_else(no_manager)?)
    })
    .await
}

async fn save(call: &ClusterCall, id: &ManagerId, change: &Change, untested: bool) -> Result<Status, Problem> {
    if !untested {
        passed(trial::before_saving(&asker(call).await?, (&call.realm_id()?, id), change).await)?;
    }
    let saved = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        Ok(woad_identity_sources::save(tx, (&realm, id), change, &call.caller).step()?)
    });
    saved.await?;
    shown(call, id).await
}

pub(crate) async fn create(call: Call<CreateManager>) -> Result<Created<Status>, Problem> {
    let wrong = |_| bad("id must be at most 32 lower-case letters, digits and inner hyphens, and must not be local or new");
    let (id, body) = (ManagerId::parse(&call.body.id).map_err(wrong)?, &call.body);
    let change =
        with_key(&asker(&call).await?, &call.realm_id()?, change(Some(&body.preset), &body.settings, None)).await?;
    let body = save(&call, &id, &change, body.untested).await?;
    Ok(Created { location: Some(SHOW.at(&[call.realm_id()?.as_str(), id.as_str()])), replayed: false, body })
}

pub(crate) async fn update(call: Call<UpdateManager>) -> Result<Json<Status>, Problem> {
    let change = change(None, &call.body.settings, call.if_match()?);
    save(&call, &named(call.parameter(1))?, &change, call.body.untested).await.map(Json)
}

/// The identity sources of a realm.
#[derive(Serialize, JsonSchema)]
pub(crate) struct IdentityManagerList {
    identity_managers: Vec<Status>,
}

pub(crate) async fn list(call: Call) -> Result<Json<IdentityManagerList>, Problem> {
    let all = call.read(|view| Ok(woad_identity_sources::statuses(view, &call.realm(view)?, &call.caller)?));
    Ok(Json(IdentityManagerList { identity_managers: all.await? }))
}

pub(crate) async fn show(call: Call) -> Result<Json<Status>, Problem> {
    shown(&call, &named(call.parameter(1))?).await.map(Json)
}

pub(crate) async fn delete(call: Call) -> Result<(), Problem> {
    let (realm, id) = (call.realm_id()?, named(call.parameter(1))?);
    call.transact(|tx| Ok(woad_identity_sources::delete(tx, (&realm, &id), &call.caller).step()?)).await.map(drop)
}

pub(crate) async fn test(call: Call<TryManager>) -> Result<Json<Findings>, Problem> {
    let change = change(call.body.preset.as_deref(), &call.body.settings, None);
    let (realm, id) = (call.realm_id()?, named(call.parameter(1))?);
    passed(trial::test(&asker(&call).await?, (&realm, &id), &change).await).map(Json)
}

pub(crate) async fn preview(call: Call<TryManager>) -> Result<Json<Preview>, Problem> {
    let change = change(call.body.preset.as_deref(), &call.body.settings, None);
    let (realm, id) = (call.realm_id()?, named(call.parameter(1))?);
    passed(trial::preview(&asker(&call).await?, (&realm, &id), &change, &call.body.person).await).map(Json)
}

/// A requested synchronisation.
#[derive(Serialize, JsonSchema)]
pub(crate) struct SynchronisationAsked {
    /// The run number. The run has finished when the source's `sync.answered` is at least this value.
    run: u64,
}

pub(crate) async fn synchronise(call: Call<Synchronise>) -> Result<Json<SynchronisationAsked>, Problem> {
    let (realm, id, how) = (call.realm_id()?, named(call.parameter(1))?, (call.body.dry_run, call.body.suspend_up_to));
    let asked = call.transact(|tx| Ok(runs::ask(tx, (&realm, &id), how, &call.caller).step()?)).await?;
    Ok(Json(SynchronisationAsked { run: asked.answer }))
}

/// One page of an identity source's users, ordered by ID.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ManagedPeople {
    users: Vec<UserView>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn people(call: Call) -> Result<Json<ManagedPeople>, Problem> {
    let (id, count) = (named(call.parameter(1))?, call.page_size(MAX_PAGE)?);
    let after = call.text("after").map(UserId::parse).transpose().map_err(|_| bad("after must be a user's id"))?;
    let page = call.read(|view| {
        let realm = call.realm(view)?.key;
        call.see(view, &realm)?;
        let people = Source::get(view, &realm, &id)?.ok_or_else(no_manager)?.people(view, after, count)?;
        let next = people.last().filter(|_| people.len() == count).map(|last| last.key.1.to_string());
        Ok(ManagedPeople { users: people.iter().map(UserView::of).collect::<Result<_, _>>()?, next })
    });
    page.await.map(Json)
}

/// A new key for an identity source's SCIM endpoint.
#[derive(Serialize, JsonSchema)]
pub(crate) struct NewScimKey {
    id: String,
    /// The bearer token. It is shown only in this response.
    key: String,
    scim_url: Option<String>,
}

pub(crate) async fn create_key(call: Call<CreateScimKey>) -> Result<Created<NewScimKey>, Problem> {
    let (realm, id, key) = (call.realm_id()?, named(call.parameter(1))?, OpaqueToken::from_random(&call.random()?));
    let (scim_url, lasts_ms) = (shown(&call, &id).await?.scim_url, u64::from(call.body.valid_seconds) * 1000);
    call.transact(|tx| Ok(keys::add(tx, (&realm, &id), (&key, lasts_ms), &call.caller).step()?)).await?;
    let body = NewScimKey { id: keys::id_of(&key.hash()), key: key.reveal().to_owned(), scim_url };
    Ok(Created { location: None, replayed: false, body })
}

pub(crate) async fn delete_key(call: Call) -> Result<(), Problem> {
    let (realm, id) = (call.realm_id()?, named(call.parameter(1))?);
    call.transact(|tx| Ok(keys::remove(tx, (&realm, &id), call.parameter(2), &call.caller).step()?)).await.map(drop)
}

pub(crate) async fn move_person(call: Call<MovePerson>) -> Result<(), Problem> {
    let (user, MovePerson { to, external_id }) = (UserRef::parse(call.parameter(1))?, &call.body);
    let to = (!to.eq_ignore_ascii_case(LOCAL)).then(|| named(to)).transpose()?;
    let moved = call.transact(|tx| {
        let realm = call.realm(tx)?.key;
        let (id, to) = (user.find(call.see(tx, &realm)?)?.key.1, to.as_ref().map(|to| (to, external_id.as_str())));
        Ok(woad_identity_sources::move_person(tx, &realm, id, to, &call.caller).step()?)
    });
    moved.await.map(drop)
}

/// The lint findings for one page of groups.
#[derive(Serialize, JsonSchema)]
pub(crate) struct PersonalNames {
    findings: Vec<Finding>,
    /// The value of `after` for the next page; absent on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<String>,
}

pub(crate) async fn lint(call: Call) -> Result<Json<PersonalNames>, Problem> {
    let after = call.text("after").map(GroupId::parse).transpose().map_err(|_| bad("after must be a group's id"))?;
    let found =
        call.read(|view| Ok(woad_identity_sources::lint::groups(view, &call.realm(view)?.key, after, &call.caller)?));
    let (findings, next) = found.await?;
    Ok(Json(PersonalNames { findings, next: next.map(|id| id.to_string()) }))
}
