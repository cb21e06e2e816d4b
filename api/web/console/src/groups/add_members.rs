//! `/groups/{id}/add`: adds users to a group, and invites the addresses that have no account.

use std::collections::BTreeSet;

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::RecordKey;
use woad_identity::UserId;
use woad_identity::access::{self, Permission};
use woad_identity::text::{to_single_line, trim};
use woad_text_file::address_list::{self, ListEntry};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::input::{FormInput, InputKind};
use woad_ui::picker::{PickerKind, split_values};

use super::GroupContext;
use super::member_actions::{EXPIRY_FIELD, MemberAction, apply_to_all};
use super::user_lookup::{self, UserMatch};
use crate::path::IdPath;
use crate::picker;
use crate::requests::invitations::batch::{InvitationBatch, MAX_ENTRIES, MAX_LIST_CHARS};
use crate::requests::invitations::nonce;

/// The picker for users.
const PICKED_USERS: &str = "lines-users";
/// The form field with a pasted list of names and email addresses.
const USERS: &str = "lines-people";
/// The prefix of the fields that select one user among several candidates.
const CHOICE_PREFIX: &str = "who-";
/// The maximum number of ambiguous names shown on one page.
const MAX_PROMPTS: usize = 10;
/// The maximum number of characters of an input line repeated in a message.
const MAX_ECHO_CHARS: usize = 60;

/// The users that the form identifies, and the names that remain unresolved.
#[derive(Default)]
struct ResolvedUsers {
    users: BTreeSet<UserId>,
    /// The inputs for choosing among candidates for ambiguous names.
    disambiguation_inputs: Vec<FormInput>,
    unknown: Vec<String>,
    /// The addresses without an account, if the signed-in user may invite them.
    invitees: Vec<ListEntry>,
}

impl ResolvedUsers {
    fn format_invitees(&self) -> String {
        self.invitees.iter().map(|entry| entry.address.as_str()).collect::<Vec<_>>().join(", ")
    }
}

async fn can_invite(request: &AuthenticatedRequest, context: &GroupContext) -> Result<bool, PageError> {
    request.read(|view| access::can_admit(view, request.realm(), &[context.id], &request.caller)).await
}

async fn resolve_users(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    entries: &[ListEntry],
) -> Result<ResolvedUsers, PageError> {
    let lang = request.lang();
    let form = request.form();
    let selected = form.parameters().iter().filter(|(name, _)| name.starts_with(CHOICE_PREFIX));
    let selected: BTreeSet<UserId> = selected.filter_map(|(_, id)| UserId::parse(id).ok()).collect();
    let may_invite = can_invite(request, context).await?;
    let resolved = request.read_listings(Permission::SearchUsers, |reader, lists| {
        let mut resolved = ResolvedUsers::default();
        for entry in entries {
            let name = entry.address.as_str();
            match user_lookup::resolve(reader, lists, name)? {
                UserMatch::Unique(user) => drop(resolved.users.insert(user)),
                UserMatch::Candidates(users) => {
                    let choice = users.iter().map(RecordKey::id).find(|user| selected.contains(user));
                    if let Some(user) = choice {
                        resolved.users.insert(user);
                    } else if resolved.disambiguation_inputs.len() < MAX_PROMPTS {
                        let id = format!("{CHOICE_PREFIX}{}", resolved.disambiguation_inputs.len() + 1);
                        resolved.disambiguation_inputs.push(user_lookup::candidate_input(
                            lang,
                            &id,
                            &to_single_line(name, MAX_ECHO_CHARS),
                            &users,
                        ));
                    }
                }
                UserMatch::NotFound if may_invite && user_lookup::is_complete_address(name) => {
                    resolved.invitees.push(entry.clone());
                }
                UserMatch::NotFound => resolved.unknown.push(to_single_line(name, MAX_ECHO_CHARS)),
            }
        }
        Ok(resolved)
    });
    resolved.await
}

async fn render(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    prompts: Vec<FormInput>,
    errors: FormErrors,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let form = request.form();
    let picked = FormInput {
        required: false,
        ..FormInput::single_line(PICKED_USERS, lang.text("group-page-add-who"), "off").into_picker(PickerKind::User)
    };
    let hint_key =
        if can_invite(request, context).await? { "group-page-add-invite-hint" } else { "group-page-add-hint" };
    let pasted = FormInput {
        kind: InputKind::TextArea,
        hint: lang.text(hint_key),
        max_length: MAX_LIST_CHARS,
        required: false,
        ..FormInput::single_line(USERS, lang.text("group-page-add-list"), "off")
    };
    let mut users = [picked.with_submitted(form), pasted.with_submitted(form)];
    picker::populate(request, &mut users).await?;
    let ends = FormInput {
        hint: lang.text("group-requests-ends-hint"),
        required: false,
        ..FormInput::single_line(EXPIRY_FIELD, lang.text("group-requests-ends"), "off").into_date()
    };
    let parent_note = context
        .full_name
        .rsplit_once('/')
        .map(|(parent_note, _)| lang.with("group-page-add-above", "group", parent_note));
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-add-title", "group", context.row.name.as_str()),
        text: parent_note.iter().map(|message| plain(message)).collect(),
        inputs: users.into_iter().chain(prompts).chain([ends.with_submitted(form)]).collect(),
        errors,
        submit: lang.text("group-page-add-submit"),
        action: format!("{}/add", context.href()),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
}

/// Builds the confirmation that lists the addresses to invite, so that a mistyped one is noticed.
fn build_invitation_prompt(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    resolved: &ResolvedUsers,
) -> Result<ConfirmationPrompt, PageError> {
    let lang = request.lang();
    let mut fields = request.form().parameters().to_vec();
    fields.retain(|(name, _)| name == USERS || name == PICKED_USERS || name.starts_with(CHOICE_PREFIX));
    fields.push((nonce::FIELD.to_owned(), nonce::get_or_generate(request)?));
    Ok(ConfirmationPrompt {
        title: lang.with("group-page-invite-title", "group", context.row.name.as_str()),
        text: vec![
            plain(&lang.with("group-page-invite-text", "addresses", resolved.format_invitees())),
            plain(&lang.with("group-page-invite-known", "count", resolved.users.len())),
        ],
        submit: lang.text("group-page-invite-submit"),
        action: format!("{}/add", context.href()),
        fields,
        confirmation_value: resolved.invitees.len().to_string(),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    })
}

/// Adds the users, sends the invitations, and reports both on the group's page.
async fn add_and_invite(
    request: &AuthenticatedRequest,
    context: &GroupContext,
    resolved: ResolvedUsers,
    expires_ms: Option<u64>,
) -> Result<Response, PageError> {
    let lang = request.lang();
    let users: Vec<UserId> = resolved.users.into_iter().collect();
    let mut summary = apply_to_all(request, context, &users, MemberAction::Add(expires_ms)).await?;
    if !resolved.invitees.is_empty() {
        let batch = InvitationBatch { request, groups: &[context.id], language: lang.tag() };
        for (entry, outcome) in batch.send_all(resolved.invitees).await? {
            let messages = if outcome.is_failure() { &mut summary.rejected } else { &mut summary.invited };
            messages.push(format!("{} – {}", entry.address, lang.text(outcome.message_key())));
        }
    }
    let outcome = summary.into_outcome(lang, context, "group-page-added", "group-page-was-in");
    request.redirect_with_outcome(&context.href(), outcome).await
}

/// `GET /groups/{id}/add`.
pub(super) async fn show(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    render(&request, &context, Vec::new(), FormErrors::empty()).await
}

/// `POST /groups/{id}/add`. No user is added until every name is resolved.
pub(super) async fn submit(
    services: Services,
    WithPath(call, path): WithPath<PageCall, IdPath>,
) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    let context = GroupContext::load(&request, &path, Permission::ManageGroup).await?;
    if request.is_redisplay() {
        return render(&request, &context, Vec::new(), FormErrors::empty()).await;
    }
    let lang = request.lang();
    let form = request.form();
    let mut entries = address_list::parse(form.get(USERS).unwrap_or_default());
    for name in split_values(form.get(PICKED_USERS).unwrap_or_default()) {
        entries.push(ListEntry { address: name.to_owned(), name: String::new() });
    }
    let mut errors = FormErrors::empty();
    if entries.is_empty() {
        errors.push(USERS, lang.text("group-page-add-no-users"));
    }
    if entries.len() > MAX_ENTRIES {
        errors.push(USERS, lang.with("group-page-add-many", "count", MAX_ENTRIES));
    }
    let expires_ms = match trim(form.get(EXPIRY_FIELD).unwrap_or_default()) {
        "" => None,
        day => {
            let expires_ms = parse_end_of_day(day);
            if expires_ms.is_none() {
                errors.push(EXPIRY_FIELD, lang.text("group-requests-invalid-date"));
            }
            expires_ms
        }
    };
    if !errors.is_empty() {
        return render(&request, &context, Vec::new(), errors).await;
    }
    let resolved = resolve_users(&request, &context, &entries).await?;
    if !resolved.unknown.is_empty() {
        errors.push(USERS, lang.with("group-page-add-unknown", "names", resolved.unknown.join(", ")));
    }
    if expires_ms.is_some() && !resolved.invitees.is_empty() {
        errors.push(EXPIRY_FIELD, lang.with("group-page-invite-no-expiry", "addresses", resolved.format_invitees()));
    }
    for prompt in &resolved.disambiguation_inputs {
        errors.push(prompt.id.clone(), prompt.label.clone());
    }
    if !errors.is_empty() {
        return render(&request, &context, resolved.disambiguation_inputs, errors).await;
    }
    if !resolved.invitees.is_empty() && !request.has_confirmed(&resolved.invitees.len().to_string()) {
        let prompt = build_invitation_prompt(&request, &context, &resolved)?;
        return request.render_confirmation(context.menu_section, prompt).await;
    }
    add_and_invite(&request, &context, resolved, expires_ms).await
}
