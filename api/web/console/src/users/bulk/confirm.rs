//! The confirmation page for a bulk action: which users it affects, how many, and how.

use askama::filters::Safe;
use axum::response::Response;
use woad_identity::UserId;
use woad_identity::access::Permission;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::confirmation::ConfirmationPrompt;
use woad_ui::error::PageError;
use woad_ui::form_errors::FormErrors;
use woad_ui::form_fields::{ACTION_FIELD, CONFIRMATION_FIELD};
use woad_ui::html::{isolate, message_with_html, plain};
use woad_ui::i18n::Lang;
use woad_ui::input::FormInput;
use woad_ui::menu::MenuSection;

use super::ARGUMENT_FIELD;
use super::actions::BulkActionKind;
use super::handler::{BulkTargets, MAX_LISTED_NAMES, ReturnTarget, UserSelection};

/// The content of a confirmation page.
pub(super) struct BulkPrompt {
    pub(super) kind: BulkActionKind,
    pub(super) selection: UserSelection,
    pub(super) return_target: ReturnTarget,
    pub(super) targets: BulkTargets,
    /// The last user already processed.
    pub(super) after: Option<UserId>,
    /// The value of [`BulkAction::argument`](super::actions::BulkAction::argument); `None` if the page asks for it.
    pub(super) argument: Option<String>,
    pub(super) inputs: Vec<FormInput>,
    pub(super) errors: FormErrors,
    /// The outcome messages for the users already processed.
    pub(super) progress: Vec<String>,
}

/// Returns whether an action needs confirmation even though it can be undone and needs no further input.
pub(super) const fn is_needed(kind: BulkActionKind, user_count: usize) -> bool {
    match kind {
        BulkActionKind::Resume | BulkActionKind::RemoveFromGroup => user_count > 1,
        BulkActionKind::Suspend | BulkActionKind::AddToGroup | BulkActionKind::SetExpiry => true,
    }
}

/// The keys of a message about users.
#[derive(Clone, Copy)]
pub(super) struct MessageKeys {
    /// The key of the message about one user.
    pub(super) one: &'static str,
    /// The key of the message about any other number of users.
    pub(super) several: &'static str,
}

/// Formats a message about users: with the name for one user, otherwise with `$count` and `$number`.
pub(super) fn format_for_users(lang: Lang, keys: MessageKeys, names: &[String], count: usize) -> String {
    if let ([name], 1) = (names, count) {
        return lang.with(keys.one, "name", name.as_str());
    }
    lang.format_count(keys.several, count)
}

const fn title_keys(kind: BulkActionKind) -> MessageKeys {
    let (singular_key, plural_key) = match kind {
        BulkActionKind::Suspend => ("users-ask-suspend-one", "users-ask-suspend"),
        BulkActionKind::Resume => ("users-ask-resume-one", "users-ask-resume"),
        BulkActionKind::AddToGroup => ("users-ask-join-one", "users-ask-join"),
        BulkActionKind::RemoveFromGroup => ("users-ask-leave-one", "users-ask-leave"),
        BulkActionKind::SetExpiry => ("users-ask-end-one", "users-ask-end"),
    };
    MessageKeys { one: singular_key, several: plural_key }
}

/// Returns the message key for an action's button.
pub(crate) const fn label_key(kind: BulkActionKind) -> &'static str {
    match kind {
        BulkActionKind::Suspend => "users-suspend",
        BulkActionKind::Resume => "users-resume",
        BulkActionKind::AddToGroup => "users-join",
        BulkActionKind::RemoveFromGroup => "users-leave",
        BulkActionKind::SetExpiry => "users-end",
    }
}

/// Describes the affected users, by name or by the list's filter.
fn describe_selection(lang: Lang, prompt: &BulkPrompt) -> Option<Safe<String>> {
    let BulkTargets { ids, names } = &prompt.targets;
    match &prompt.selection {
        _ if ids.len() == 1 => None,
        UserSelection::Matching(filter) => {
            Some(plain(&lang.with("users-ask-all", "users", filter.describe_count(lang, Some(ids.len())))))
        }
        UserSelection::Ids(_) if ids.len() > MAX_LISTED_NAMES => None,
        UserSelection::Ids(_) => {
            let names: Vec<String> = names.iter().map(|name| isolate(name)).collect();
            Some(message_with_html(lang, "users-ask-these", &[("names", names.join(", "))]))
        }
    }
}

/// Describes the action's effects on the users.
async fn describe_effects(request: &AuthenticatedRequest, prompt: &BulkPrompt) -> Result<Vec<String>, PageError> {
    let lang = request.lang();
    let single_user = match prompt.targets.ids.as_slice() {
        [id] => Some(UserId(*id)),
        _ => None,
    };
    Ok(match (prompt.kind, single_user) {
        (BulkActionKind::Suspend, Some(id)) => {
            let counts = request.read(|view| {
                // Help desk staff may lack the permission to see a user's sessions and clients.
                if !request.has_permission(view, Permission::ReadOwned(id))? {
                    return Ok(None);
                }
                let reader = request.authorize_read(view, Permission::ReadOwned(id))?;
                Ok(Some((reader.sessions(id)?.len(), reader.client_access(id)?.clients.len())))
            });
            let Some((sessions, clients)) = counts.await? else {
                return Ok(vec![lang.text("users-ask-suspended")]);
            };
            let counted = [("users-ask-sessions", sessions), ("users-ask-applications", clients)];
            let mut sentences = vec![lang.text("users-ask-suspended-one")];
            sentences.extend(
                counted.into_iter().filter(|(_, count)| *count > 0).map(|(key, count)| lang.with(key, "count", count)),
            );
            sentences
        }
        (BulkActionKind::Suspend, None) => vec![lang.text("users-ask-suspended")],
        (BulkActionKind::Resume, _) => vec![lang.text("users-ask-resume-means")],
        (BulkActionKind::SetExpiry, _) => vec![lang.text("users-ask-end-means")],
        (BulkActionKind::AddToGroup | BulkActionKind::RemoveFromGroup, _) => Vec::new(),
    })
}

/// Renders the confirmation page.
pub(super) async fn render(request: &AuthenticatedRequest, prompt: BulkPrompt) -> Result<Response, PageError> {
    let lang = request.lang();
    let count = prompt.targets.ids.len();
    let mut paragraphs: Vec<Safe<String>> = prompt.progress.iter().map(|line| plain(line)).collect();
    if !prompt.progress.is_empty() {
        paragraphs.push(plain(&lang.text("users-ask-left")));
    } else if request.form().has(CONFIRMATION_FIELD) && prompt.errors.is_empty() && !request.is_redisplay() {
        paragraphs.push(plain(&lang.text("users-ask-changed")));
    }
    paragraphs.extend(describe_selection(lang, &prompt));
    paragraphs.extend(describe_effects(request, &prompt).await?.iter().map(|line| plain(line)));
    let mut fields = vec![(ACTION_FIELD.to_owned(), prompt.kind.name().to_owned())];
    fields.extend(prompt.selection.fields());
    fields.extend(prompt.return_target.fields());
    fields.extend(prompt.after.map(|id| ("from".to_owned(), id.to_string())));
    fields.extend(
        prompt
            .argument
            .map(|argument| (ARGUMENT_FIELD.to_owned(), argument))
            .filter(|(_, argument)| !argument.is_empty()),
    );
    let page = ConfirmationPrompt {
        title: format_for_users(lang, title_keys(prompt.kind), &prompt.targets.names, count),
        text: paragraphs,
        inputs: prompt.inputs,
        errors: prompt.errors,
        submit: lang.text(label_key(prompt.kind)),
        is_destructive: prompt.kind == BulkActionKind::Suspend,
        action: "/people".to_owned(),
        fields,
        confirmation_value: prompt.targets.confirmation_token(prompt.kind),
        back_url: prompt.return_target.href(),
        ..ConfirmationPrompt::default()
    };
    request.render_confirmation(MenuSection::Users, page).await
}
