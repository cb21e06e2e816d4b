//! Resolves the users, groups and clients named in a form. Only an ID or a unique name is accepted; otherwise the form
//! is shown again with the candidates.

use raft_store_core::{AbortError, StoredRecord, View};
use woad_http::Form;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::clients::client::Clients;
use woad_identity::listing::{RealmLists, UserSearch};
use woad_identity::text::{to_single_line, trim};
use woad_identity::users::group::Groups;
use woad_identity::users::user::Users;
use woad_identity::{ClientId, GroupId, RecordKey as _, UserId};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::client_summary;
use woad_ui::error::PageError;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::policy_text::user_label;
use crate::clients::search::search_clients;

/// The maximum number of candidates offered.
const MAX_CANDIDATES: usize = 20;
/// Appended to a field's name to form the name of its candidate selector.
const CANDIDATE_SUFFIX: &str = "-alike";

/// The result of resolving a name.
pub(super) enum NameMatch<T> {
    Unique(T),
    /// The name is not unique. Holds the first candidates; empty if nothing matches.
    Candidates(Vec<InputChoice>),
}

/// Resolves a user by ID, username or email address.
pub(super) fn resolve_user(
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    text: &str,
) -> Result<NameMatch<StoredRecord<Users>>, AbortError> {
    let by_id = UserId::parse(text).map_or(Ok(None), |id| reader.user(id))?;
    let by_name = if by_id.is_none() { reader.user_by_name(text)? } else { by_id };
    if let Some(user) = by_name {
        return Ok(NameMatch::Unique(user));
    }
    let mut by_email = reader.users_by_email(text)?;
    if by_email.len() == 1 {
        return Ok(by_email.pop().map_or_else(|| NameMatch::Candidates(Vec::new()), NameMatch::Unique));
    }
    let mut choices = Vec::new();
    for id in lists.search_users(&UserSearch { text, ..UserSearch::default() }, 0..MAX_CANDIDATES).ids {
        choices.extend(
            reader.user(UserId(id))?.map(|user| InputChoice::new(user.row.user_name.clone(), user_label(&user.row))),
        );
    }
    Ok(NameMatch::Candidates(choices))
}

/// Resolves a group by ID or full name.
pub(super) fn resolve_group(
    reader: ReadAccess<'_, View<'_>>,
    lists: &RealmLists,
    text: &str,
) -> Result<NameMatch<StoredRecord<Groups>>, AbortError> {
    let text = text.trim_matches('/');
    let by_id = GroupId::parse(text).map_or(Ok(None), |id| reader.group(id))?;
    let found = if by_id.is_none() { reader.group_by_full_name(text)? } else { by_id };
    if let Some(group) = found {
        return Ok(NameMatch::Unique(group));
    }
    let ids = lists.search_groups(text, 0..MAX_CANDIDATES).ids;
    let names = ids.iter().filter_map(|id| lists.group_name(id));
    Ok(NameMatch::Candidates(names.map(|name| InputChoice::new(name.clone(), name)).collect()))
}

/// Resolves a client by ID. Anyone may register a client under any name, so a name only ever yields candidates.
pub(super) async fn resolve_client(
    request: &AuthenticatedRequest,
    text: &str,
) -> Result<NameMatch<StoredRecord<Clients>>, PageError> {
    if let Ok(id) = ClientId::parse(text) {
        let client = request.read(|view| request.authorize_read(view, Permission::ReadClients)?.client(&id)).await?;
        if let Some(client) = client {
            return Ok(NameMatch::Unique(client));
        }
    }
    let to_choice = |client: &StoredRecord<Clients>| {
        let id = client.client_id().to_string();
        Ok(InputChoice::new(id.clone(), format!("{} ({id})", client_summary::display_name(client))))
    };
    let found = search_clients(request, text, MAX_CANDIDATES, to_choice).await?;
    Ok(NameMatch::Candidates(found.items))
}

/// Returns the error message for a name that did not resolve. `not_found_key` is the message key to use when nothing
/// matches.
pub(super) fn unresolved_message(lang: Lang, text: &str, choices: &[InputChoice], not_found_key: &str) -> String {
    let key = if choices.is_empty() { not_found_key } else { "policy-mean" };
    lang.with(key, "text", to_single_line(text, 80))
}

/// Returns the name submitted for a field: the selected candidate, or else the typed text.
pub(super) fn submitted_name<'a>(form: &'a Form, id: &str) -> &'a str {
    trim(form.get(&format!("{id}{CANDIDATE_SUFFIX}")).or_else(|| form.get(id)).unwrap_or_default())
}

/// Fills the input with the submitted name, so that the user does not have to choose again.
pub(super) fn with_submitted_name(input: FormInput, form: &Form) -> FormInput {
    let value = if form.parameters().is_empty() { input.value } else { submitted_name(form, &input.id).to_owned() };
    FormInput { value, ..input }
}

/// Returns the input for a name, followed by a candidate selector if the name is ambiguous.
pub(super) fn with_candidates(lang: Lang, input: FormInput, choices: Vec<InputChoice>) -> Vec<FormInput> {
    let prompt = unresolved_message(lang, &input.value, &choices, "policy-mean");
    let candidates = FormInput::single_line(&format!("{}{CANDIDATE_SUFFIX}", input.id), prompt, "off");
    let candidates = (!choices.is_empty()).then_some(FormInput { kind: InputKind::Radio(choices), ..candidates });
    std::iter::once(input).chain(candidates).collect()
}
