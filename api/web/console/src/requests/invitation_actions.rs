//! `POST /requests/invitations`: creates, resends or revokes an invitation, or approves or rejects a claim to one.

use aws_lc_rs::digest::{SHA256, digest};
use axum::response::Response;
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::StatusCode;
use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use woad_enrolment::OfferedGroup;
use woad_enrolment::email::LinkRandomness;
use woad_enrolment::invitation::{self, InviteError, NewInvitation};
use woad_http::page::{PageCall, PageErrorKind};
use woad_http::{Form, Services};
use woad_identity::access::{self, Caller, Permission};
use woad_identity::events::outbox::OutboxError;
use woad_identity::realms::realm::{self, Realms};
use woad_identity::text::{fold, trim};
use woad_identity::{GroupId, InvitationId, RecordKey as _};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::ACTION_FIELD;

use super::invitation_list::{InvitationsPageState, render};
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::page;
use woad_ui::page_request::PageRequest;

const EMAIL: &str = "email";
const NAME: &str = "name";
/// The field with comma-separated full group names.
const GROUPS: &str = "groups";
/// The prefix of the checkbox names for individual groups; the group's ID follows.
const GROUP_FIELD_PREFIX: &str = "group-";
const LANGUAGE: &str = "language";
/// The field with a nonce that identifies the page, so that submitting its form twice creates only one invitation.
const NONCE_FIELD: &str = "once";

/// The form for inviting a user.
pub(super) struct InviteForm {
    pub(super) nonce: String,
    pub(super) email: FormInput,
    pub(super) name: FormInput,
    /// The group checkboxes: the field name, the group name, and whether it is checked.
    pub(super) groups: Vec<(String, String, bool)>,
    /// The input for additional groups; `None` if this user may invite only to the groups above.
    pub(super) additional_groups: Option<FormInput>,
    /// The language options: the tag, the name, and whether it is selected.
    pub(super) languages: Vec<(&'static str, &'static str, bool)>,
    pub(super) errors: FormErrors,
}

impl InviteForm {
    pub(super) fn new(
        page_request: &PageRequest,
        groups: Vec<OfferedGroup>,
        allow_other_groups: bool,
        nonce: [u8; 16],
    ) -> Self {
        let lang = page_request.lang;
        let form = &page_request.call.form;
        let field_value = |name: &str| form.get(name).unwrap_or_default().to_owned();
        let selected = form.get(LANGUAGE).unwrap_or(lang.tag());
        let to_checkbox = |group: OfferedGroup| {
            let field = format!("{GROUP_FIELD_PREFIX}{}", group.id);
            let checked = form.has(&field);
            (field, group.full_name, checked)
        };
        Self {
            nonce: form.get(NONCE_FIELD).map_or_else(|| BASE64_URL_SAFE_NO_PAD.encode(nonce), str::to_owned),
            email: FormInput {
                value: field_value(EMAIL),
                kind: InputKind::SingleLine("email"),
                ..FormInput::single_line(EMAIL, lang.text("register-email"), "off")
            },
            name: FormInput {
                value: field_value(NAME),
                hint: lang.text("invite-name-hint"),
                required: false,
                max_length: 100,
                ..FormInput::single_line(NAME, lang.text("account-name"), "off")
            },
            groups: groups.into_iter().map(to_checkbox).collect(),
            additional_groups: allow_other_groups.then(|| FormInput {
                value: field_value(GROUPS),
                hint: lang.text("invite-groups-hint"),
                required: false,
                max_length: 2048,
                ..FormInput::single_line(GROUPS, lang.text("invite-groups"), "off")
            }),
            languages: Lang::ALL
                .map(|language| (language.tag(), language.native_name(), language.tag() == selected))
                .into(),
            errors: FormErrors::empty(),
        }
    }
}

/// The action that the form requests.
enum InvitationAction {
    Invite,
    Resend(InvitationId),
    Revoke(InvitationId),
    ApproveClaim(InvitationId),
    RejectClaim(InvitationId),
}

impl InvitationAction {
    fn from_form(form: &Form) -> Option<Self> {
        let invitation_id = || form.get("invitation").and_then(|id| InvitationId::parse(id).ok());
        match form.get(ACTION_FIELD)? {
            "invite" => Some(Self::Invite),
            "again" => invitation_id().map(Self::Resend),
            "withdraw" => invitation_id().map(Self::Revoke),
            "allow" => invitation_id().map(Self::ApproveClaim),
            "turn-down" => invitation_id().map(Self::RejectClaim),
            _ => None,
        }
    }
}

/// Derives the invitation ID from the page's nonce and the email address, so that resubmitting the form refers to the
/// same invitation.
fn derive_invitation_id(nonce: &str, email: &str) -> InvitationId {
    let hash = digest(&SHA256, format!("{nonce} {}", fold::email(email)).as_bytes());
    let mut first = [0; 16];
    first.iter_mut().zip(hash.as_ref()).for_each(|(to, from)| *to = *from);
    InvitationId::from_random(first)
}

/// Resolves the groups in the form, or returns a name that matches no group.
fn resolve_groups(
    read: &impl Read,
    realm: &StoredRecord<Realms>,
    form: &Form,
    caller: &Caller,
) -> Result<Result<Vec<GroupId>, String>, AbortError> {
    let checked =
        form.parameters().iter().filter_map(|(name, _)| GroupId::parse(name.strip_prefix(GROUP_FIELD_PREFIX)?).ok());
    let mut group_ids: Vec<GroupId> = checked.collect();
    let access = access::authorize_read(read, &realm.key, caller, Permission::ReadGroups)?;
    for name in form.get(GROUPS).unwrap_or_default().split(',').map(trim).filter(|name| !name.is_empty()) {
        match access.group_by_full_name(name.trim_matches('/'))? {
            Some(group) => group_ids.push(group.id()),
            None => return Ok(Err(name.to_owned())),
        }
    }
    Ok(Ok(group_ids))
}

/// The reason why an invitation action failed, shown for the whole form or beside the invalid field.
enum InvitationActionError {
    GroupNotFound(String),
    Domain(InviteError),
}

fn error_page_state(lang: Lang, error: InvitationActionError) -> InvitationsPageState {
    let state = InvitationsPageState { status: StatusCode::BAD_REQUEST, ..InvitationsPageState::default() };
    let field_error = |field: &'static str, message: String| FormErrors::single(field, message);
    match error {
        InvitationActionError::GroupNotFound(name) => {
            InvitationsPageState { errors: field_error(GROUPS, lang.with("invite-no-group", "name", name)), ..state }
        }
        InvitationActionError::Domain(InviteError::Outbox(OutboxError::InvalidEmailAddress)) => {
            InvitationsPageState { errors: field_error(EMAIL, lang.text("register-invalid-email")), ..state }
        }
        InvitationActionError::Domain(InviteError::TooManyGroups) => {
            InvitationsPageState { error: Some(lang.with("invite-too-many", "count", invitation::MAX_GROUPS)), ..state }
        }
        InvitationActionError::Domain(InviteError::GroupNotFound | InviteError::InvitationNotFound(_)) => {
            InvitationsPageState { error: Some(lang.text("invite-gone")), ..state }
        }
        InvitationActionError::Domain(InviteError::Outbox(_)) => {
            InvitationsPageState { error: Some(lang.text("invite-email-unavailable")), ..state }
        }
    }
}

fn run_action(
    tx: &mut Tx<'_>,
    page_request: &PageRequest,
    action: &InvitationAction,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> Result<TxDecision<Result<&'static str, InvitationActionError>>, AbortError> {
    let not_found =
        || InvitationActionError::Domain(InviteError::InvitationNotFound(invitation::InvitationNotFoundError));
    let Some(realm) = realm::get(tx, &page_request.call.realm.key)? else {
        return Ok(TxDecision::NoWrite(Err(not_found())));
    };
    let decision = match action {
        InvitationAction::Invite => {
            let form = &page_request.call.form;
            let groups = match resolve_groups(tx, &realm, form, caller)? {
                Ok(groups) => groups,
                Err(name) => return Ok(TxDecision::NoWrite(Err(InvitationActionError::GroupNotFound(name)))),
            };
            let field_value = |name: &str| form.get(name).unwrap_or_default().to_owned();
            let new = NewInvitation {
                email: field_value(EMAIL),
                name: field_value(NAME),
                language: field_value(LANGUAGE),
                groups,
            };
            let id = derive_invitation_id(&field_value(NONCE_FIELD), trim(&new.email));
            invitation::create(tx, &realm, &new, id, randomness, caller)?.map(|result| result.map(|_| "invited"))
        }
        InvitationAction::Resend(id) => {
            invitation::resend(tx, &realm, *id, randomness, caller)?.map(|result| result.map(|_| "again"))
        }
        InvitationAction::Revoke(id) => invitation::revoke(tx, &realm.key, *id, caller)?
            .map(|result| result.map(|()| "withdrawn").map_err(InviteError::from)),
        InvitationAction::ApproveClaim(id) => {
            invitation::approve_claim(tx, &realm, *id, randomness.message_id_bytes, caller)?
                .map(|result| result.map(|()| "allowed").map_err(InviteError::from))
        }
        InvitationAction::RejectClaim(id) => invitation::reject_claim(tx, &realm.key, *id, caller)?
            .map(|result| result.map(|()| "turned-down").map_err(InviteError::from)),
    };
    Ok(decision.map(|result| result.map_err(InvitationActionError::Domain)))
}

/// Creates, resends or revokes an invitation, or approves or rejects a claim on it.
pub(crate) async fn submit(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return render(&request, InvitationsPageState::default()).await;
    }
    let page_request = &request.page;
    let action = InvitationAction::from_form(&page_request.call.form)
        .ok_or_else(|| page_request.fail(PageErrorKind::BadRequest))?;
    let randomness = LinkRandomness::new(page_request.random()?, page_request.random()?);
    match request.transact(|tx| run_action(tx, page_request, &action, &randomness, &request.caller)).await? {
        Ok(result) => Ok(page::see_other(&format!("/requests/invitations?done={result}"))),
        Err(error) => render(&request, error_page_state(page_request.lang, error)).await,
    }
}
