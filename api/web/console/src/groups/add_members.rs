//! `/groups/{id}/add`: adds one user, or a list of users, to a group.

use std::collections::BTreeSet;

use axum::response::Response;
use woad_http::page::PageCall;
use woad_http::{Services, WithPath};
use woad_identity::RecordKey;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_identity::text::{to_single_line, trim};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::expiry_date::parse_end_of_day;
use woad_ui::form_errors::FormErrors;
use woad_ui::html::plain;
use woad_ui::input::{FormInput, InputKind};

use super::GroupContext;
use super::member_actions::{EXPIRY_FIELD, MemberAction, apply_to_all};
use super::user_lookup::{self, UserMatch};
use crate::path::IdPath;

/// The form field with names and email addresses, one per line.
const USERS: &str = "lines-people";
/// The prefix of the fields that select one user among several candidates.
const CHOICE_PREFIX: &str = "who-";
/// The maximum number of users added per request.
const MAX_USERS: usize = 100;
/// The maximum number of ambiguous names shown on one page.
const MAX_PROMPTS: usize = 10;
/// The maximum number of characters of an input line repeated in a message.
const MAX_ECHO_CHARS: usize = 60;

/// Splits a text into names: one per line, or several email addresses separated by commas, as email clients write them.
fn split_names(text: &str) -> Vec<&str> {
    let lines = text.lines().flat_map(|line| {
        let is_list = line.matches('@').count() > 1;
        line.split(move |c| c == ';' || (is_list && c == ','))
    });
    lines.map(trim).filter(|name| !name.is_empty()).collect()
}

/// The users that the form identifies, and the names that remain unresolved.
#[derive(Default)]
struct ResolvedUsers {
    users: BTreeSet<UserId>,
    /// The inputs for choosing among candidates for ambiguous names.
    disambiguation_inputs: Vec<FormInput>,
    unknown: Vec<String>,
}

async fn resolve_users(request: &AuthenticatedRequest, names: &[&str]) -> Result<ResolvedUsers, PageError> {
    let lang = request.lang();
    let form = request.form();
    let selected = form.parameters().iter().filter(|(name, _)| name.starts_with(CHOICE_PREFIX));
    let selected: BTreeSet<UserId> = selected.filter_map(|(_, id)| UserId::parse(id).ok()).collect();
    let resolved = request.read_listings(Permission::SearchUsers, |reader, lists| {
        let mut resolved = ResolvedUsers::default();
        for name in names {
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
    let users = FormInput {
        kind: InputKind::TextArea,
        hint: lang.text("group-page-add-hint"),
        max_length: 20_000,
        ..FormInput::single_line(USERS, lang.text("group-page-add-who"), "off")
    };
    let ends = FormInput {
        hint: lang.text("group-requests-ends-hint"),
        required: false,
        max_length: 20,
        ..FormInput::single_line(EXPIRY_FIELD, lang.text("group-requests-ends"), "off")
    };
    let parent_note = context
        .full_name
        .rsplit_once('/')
        .map(|(parent_note, _)| lang.with("group-page-add-above", "group", parent_note));
    let prompt = ConfirmationPrompt {
        title: lang.with("group-page-add-title", "group", context.row.name.as_str()),
        text: parent_note.iter().map(|message| plain(message)).collect(),
        inputs: [users.with_submitted(form)].into_iter().chain(prompts).chain([ends.with_submitted(form)]).collect(),
        errors,
        submit: lang.text("group-page-add-submit"),
        action: format!("{}/add", context.href()),
        back_url: context.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(context.menu_section, prompt).await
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
    let names = split_names(form.get(USERS).unwrap_or_default());
    let mut errors = FormErrors::empty();
    if names.is_empty() {
        errors.push(USERS, lang.text("group-page-add-no-users"));
    }
    if names.len() > MAX_USERS {
        errors.push(USERS, lang.with("group-page-add-many", "count", MAX_USERS));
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
    let resolved = resolve_users(&request, &names).await?;
    if !resolved.unknown.is_empty() {
        errors.push(USERS, lang.with("group-page-add-unknown", "names", resolved.unknown.join(", ")));
    }
    for prompt in &resolved.disambiguation_inputs {
        errors.push(prompt.id.clone(), prompt.label.clone());
    }
    if !errors.is_empty() {
        return render(&request, &context, resolved.disambiguation_inputs, errors).await;
    }
    let users: Vec<UserId> = resolved.users.into_iter().collect();
    let summary = apply_to_all(&request, &context, &users, MemberAction::Add(expires_ms)).await?;
    let outcome = summary.into_outcome(lang, &context, "group-page-added", "group-page-was-in");
    request.redirect_with_outcome(&context.href(), outcome).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pasted_list_is_split_by_line_or_by_commas_between_emails() {
        assert_eq!(split_names("mira\r\n Vogt, Ben \n\n"), ["mira", "Vogt, Ben"]);
        assert_eq!(split_names("Mira <m@x.example>, b@x.example; ada"), ["Mira <m@x.example>", "b@x.example", "ada"]);
    }
}
