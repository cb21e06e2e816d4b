//! Requests to join a group. They work the same for all users: administrators also have to ask the group's managers.

use axum::response::Response;
use raft_store_core::{AbortError, TxDecision, View};
use url::form_urlencoded::Serializer;
use woad_enrolment::group_request::{self, CreateGroupRequestError};
use woad_http::page::PageErrorKind;
use woad_identity::RecordKey as _;
use woad_identity::RequestId;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm;
use woad_identity::text::{fold, trim};
use woad_ui::authenticated_request::AuthenticatedRequest;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::page;

pub(super) const GROUP: &str = "group";
pub(super) const NOTES: &str = "notes";
/// The maximum number of groups suggested for a mistyped name.
const MAX_SUGGESTIONS: usize = 10;
/// The maximum number of groups scanned for suggestions.
const MAX_SCANNED_GROUPS: usize = 5_000;
/// The number of groups that the scan reads at a time.
const SCAN_BATCH_SIZE: usize = 500;

/// Suggests groups whose own names contain the last segment of the entered name.
pub(super) fn suggest_groups(
    request: &AuthenticatedRequest,
    view: &View<'_>,
    entered: &str,
) -> Result<Vec<(String, String)>, AbortError> {
    let needle = fold::group_name(entered.rsplit('/').find(|part| !part.is_empty()).unwrap_or_default());
    let access = request.authorize_read(view, Permission::ReadGroups)?;
    let mut found = Vec::new();
    let mut after = None;
    let mut scanned = 0;
    while !needle.is_empty() && found.len() < MAX_SUGGESTIONS && scanned < MAX_SCANNED_GROUPS {
        let batch = access.groups(after, SCAN_BATCH_SIZE)?;
        let Some(last) = batch.last() else { break };
        after = Some(last.id());
        scanned += batch.len();
        for group in batch.iter().filter(|group| fold::group_name(&group.row.name).contains(&needle)) {
            found.extend(access.full_name(group.id())?);
        }
    }
    // Do not suggest the entered name itself: that group exists, so the error is a different one.
    let entered = fold::group_name(entered.trim().trim_matches('/'));
    found.retain(|name: &String| fold::group_name(name) != entered);
    found.sort();
    found.truncate(MAX_SUGGESTIONS);
    let to_link = |name: String| {
        let query = Serializer::new(String::new()).append_pair(GROUP, &name).finish();
        (format!("/account/groups?{query}"), name)
    };
    Ok(found.into_iter().map(to_link).collect())
}

/// Returns the form field that an error belongs to, and its message key.
const fn to_field_error(error: CreateGroupRequestError) -> (&'static str, &'static str) {
    match error {
        CreateGroupRequestError::GroupNotFound => (GROUP, "groups-unknown"),
        CreateGroupRequestError::AlreadyMember => (GROUP, "groups-member"),
        CreateGroupRequestError::AlreadyRequested => (GROUP, "groups-asked"),
        CreateGroupRequestError::TooManyPending => (GROUP, "groups-too-many"),
        CreateGroupRequestError::UpgradeNotFinalised => (GROUP, "groups-too-early"),
        CreateGroupRequestError::MissingNotes => (NOTES, "register-needed"),
        CreateGroupRequestError::InvalidNotes(_) => (NOTES, "register-wrong"),
    }
}

/// Submits the join request in the form, or returns the form's errors.
pub(super) async fn request_membership(request: &AuthenticatedRequest) -> Result<Result<(), FormErrors>, PageError> {
    let lang = request.lang();
    let form = request.form();
    let caller = &request.caller;
    let name = trim(form.get(GROUP).unwrap_or_default()).trim_matches('/');
    if name.is_empty() {
        return Ok(Err(FormErrors::single(GROUP, lang.text("register-needed"))));
    }
    let notes = form.get(NOTES).unwrap_or_default();
    let id = RequestId::from_random(request.page.random()?);
    let result = request.transact(|tx| {
        let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
        let Some(realm) = realm::get(tx, request.realm())? else {
            return reject(CreateGroupRequestError::GroupNotFound);
        };
        let group = access::authorize_read(tx, &realm.key, caller, Permission::ReadGroups)?.group_by_full_name(name)?;
        let Some(group) = group else { return reject(CreateGroupRequestError::GroupNotFound) };
        Ok(group_request::create_request(tx, &realm, group.id(), notes, id, caller)?.map(|result| result.map(drop)))
    });
    Ok(result.await?.map_err(|error| {
        let (field, key) = to_field_error(error);
        FormErrors::single(field, lang.text(key))
    }))
}

/// Withdraws a request. The response is the same if it no longer exists.
pub(super) async fn withdraw(request: &AuthenticatedRequest, id: &str) -> Result<Response, PageError> {
    let id = RequestId::parse(id).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let realm = request.realm();
    let caller = &request.caller;
    let _already_removed = request.transact(|tx| group_request::withdraw(tx, realm, id, caller)).await?;
    Ok(page::see_other("/account/groups?done=withdrawn"))
}
