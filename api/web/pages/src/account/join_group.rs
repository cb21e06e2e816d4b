//! Requests to join a group. They work the same for all users: administrators also have to ask the group's managers.

use axum::response::Response;
use raft_store_core::{AbortError, TxDecision, View};
use woad_enrolment::group_request::{self, CreateGroupRequestError};
use woad_http::page::PageErrorKind;
use woad_identity::RecordKey as _;
use woad_identity::RequestId;
use woad_identity::access::{self, Permission};
use woad_identity::realms::realm;
use woad_identity::text::trim;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;

use crate::error::PageError;
use crate::form_errors::FormErrors;
use crate::html::plain;
use crate::input::{FormInput, InputKind};
use crate::page;

pub(super) const GROUP: &str = "group";
const NOTES: &str = "notes";

/// Returns the full name of the group in the form or the URL; empty if there is none.
pub(super) fn requested_name(request: &AuthenticatedRequest) -> &str {
    request.form().get(GROUP).map_or_else(|| request.query_param(GROUP), trim).trim_matches('/')
}

/// Builds the field for the reason of a request.
pub(super) fn notes_input(request: &AuthenticatedRequest) -> FormInput {
    let lang = request.lang();
    FormInput {
        value: request.form().get(NOTES).unwrap_or_else(|| request.query_param(NOTES)).to_owned(),
        kind: InputKind::TextArea,
        hint: lang.text("groups-notes-hint"),
        max_length: group_request::MAX_NOTES,
        ..FormInput::single_line(NOTES, lang.text("groups-notes"), "off")
    }
}

/// Builds the request form. Returns `None` if the group does not exist.
pub(super) fn build_prompt(
    request: &AuthenticatedRequest,
    view: &View<'_>,
) -> Result<Option<ConfirmationPrompt>, AbortError> {
    let lang = request.lang();
    let reader = request.authorize_read(view, Permission::ReadGroups)?;
    let Some(group) = reader.group_by_full_name(requested_name(request))? else { return Ok(None) };
    let name = reader.full_name(group.id())?.unwrap_or_default();
    let description = &group.row.description;
    Ok(Some(ConfirmationPrompt {
        title: lang.with("groups-join-title", "group", name.as_str()),
        text: (!description.is_empty()).then(|| plain(description)).into_iter().collect(),
        inputs: vec![notes_input(request)],
        submit: lang.text("groups-ask"),
        action: "/account/groups".to_owned(),
        fields: vec![(GROUP.to_owned(), name)],
        back_url: "/account/groups".to_owned(),
        ..ConfirmationPrompt::default()
    }))
}

const fn message_key(error: CreateGroupRequestError) -> &'static str {
    match error {
        CreateGroupRequestError::GroupNotFound => "groups-unknown",
        CreateGroupRequestError::AlreadyMember => "groups-member",
        CreateGroupRequestError::AlreadyRequested => "groups-asked",
        CreateGroupRequestError::TooManyPending => "groups-too-many",
        CreateGroupRequestError::UpgradeNotFinalised => "groups-too-early",
        CreateGroupRequestError::MissingNotes => "register-needed",
        CreateGroupRequestError::InvalidNotes(_) => "register-wrong",
    }
}

/// Submits the join request in the form, or returns the form's errors.
pub(super) async fn request_membership(request: &AuthenticatedRequest) -> Result<Result<(), FormErrors>, PageError> {
    let form = request.form();
    let caller = &request.caller;
    let name = requested_name(request);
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
    Ok(result.await?.map_err(|error| FormErrors::single(NOTES, request.lang().text(message_key(error)))))
}

/// Withdraws a request. The response is the same if it no longer exists.
pub(super) async fn withdraw(request: &AuthenticatedRequest, id: &str) -> Result<Response, PageError> {
    let id = RequestId::parse(id).map_err(|_| request.page.fail(PageErrorKind::BadRequest))?;
    let realm = request.realm();
    let caller = &request.caller;
    let _already_removed = request.transact(|tx| group_request::withdraw(tx, realm, id, caller)).await?;
    Ok(page::see_other("/account/groups?done=withdrawn"))
}
