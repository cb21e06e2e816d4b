//! Resolves the users, groups and clients named in a form. Only an ID or a unique name is accepted; otherwise the form
//! is shown again with the candidates.

use raft_store_core::{Abort, Stored, View};
use woad_http::Form;
use woad_identity::access::{Right, Seen};
use woad_identity::client::Clients;
use woad_identity::group::Groups;
use woad_identity::listing::{OfRealm, Search};
use woad_identity::text::{one_line, trimmed};
use woad_identity::user::Users;
use woad_identity::{ClientId, GroupId, UserId};
use woad_ui::client_words;
use woad_ui::error::PageError;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

use super::sentence::person;
use crate::applications::find::{Only, find};

/// The maximum number of candidates offered.
const OFFERED: usize = 20;
/// Appended to a field's name to form the name of its candidate selector.
const ALIKE: &str = "-alike";

/// The result of resolving a name.
pub(super) enum Found<T> {
    One(T),
    /// The name is not unique. Holds the first candidates; empty if nothing matches.
    Several(Vec<Choice>),
}

/// Resolves a user by ID, username or email address.
pub(super) fn user(seen: Seen<'_, View<'_>>, lists: &OfRealm, text: &str) -> Result<Found<Stored<Users>>, Abort> {
    let by_id = UserId::parse(text).map_or(Ok(None), |id| seen.user(id))?;
    let by_name = if by_id.is_none() { seen.user_by_name(text)? } else { by_id };
    if let Some(user) = by_name {
        return Ok(Found::One(user));
    }
    let mut by_email = seen.users_by_email(text)?;
    if by_email.len() == 1 {
        return Ok(by_email.pop().map_or_else(|| Found::Several(Vec::new()), Found::One));
    }
    let mut choices = Vec::new();
    for id in lists.search_people(&Search { text, ..Search::default() }, 0..OFFERED).ids {
        choices.extend(seen.user(UserId(id))?.map(|user| Choice::new(user.row.user_name.clone(), person(&user.row))));
    }
    Ok(Found::Several(choices))
}

/// Resolves a group by ID or full name.
pub(super) fn group(seen: Seen<'_, View<'_>>, lists: &OfRealm, text: &str) -> Result<Found<Stored<Groups>>, Abort> {
    let text = text.trim_matches('/');
    let by_id = GroupId::parse(text).map_or(Ok(None), |id| seen.group(id))?;
    let found = if by_id.is_none() { seen.group_by_full_name(text)? } else { by_id };
    if let Some(group) = found {
        return Ok(Found::One(group));
    }
    let ids = lists.search_groups(text, 0..OFFERED).ids;
    let names = ids.iter().filter_map(|id| lists.group_name(id));
    Ok(Found::Several(names.map(|name| Choice::new(name.clone(), name)).collect()))
}

/// Resolves a client by ID. Anyone may register a client under any name, so a name only ever yields candidates.
pub(super) async fn client(visitor: &Visitor, text: &str) -> Result<Found<Stored<Clients>>, PageError> {
    if let Ok(id) = ClientId::parse(text) {
        let client = visitor.read(|view| visitor.see(view, Right::ReadClients)?.client(&id)).await?;
        if let Some(client) = client {
            return Ok(Found::One(client));
        }
    }
    let choice = |client: &Stored<Clients>| {
        let id = client.key.1.to_string();
        Ok(Choice::new(id.clone(), format!("{} ({id})", client_words::name(client))))
    };
    let found = find(visitor, text, Only::All, choice).await?.unwrap_or_default();
    Ok(Found::Several(found.into_iter().take(OFFERED).map(|one| one.shown).collect()))
}

/// Returns the error message for a name that did not resolve. `none` is the message key to use when nothing matches.
pub(super) fn unclear(lang: Lang, text: &str, choices: &[Choice], none: &str) -> String {
    let key = if choices.is_empty() { none } else { "rules-of-access-mean" };
    lang.with(key, "text", one_line(text, 80))
}

/// Returns the name submitted for a field: the selected candidate, or else the typed text.
pub(super) fn named<'a>(form: &'a Form, id: &str) -> &'a str {
    trimmed(form.get(&format!("{id}{ALIKE}")).or_else(|| form.get(id)).unwrap_or_default())
}

/// Fills the input with the submitted name, so that the user does not have to choose again.
pub(super) fn typed_in(input: Input, form: &Form) -> Input {
    let value = if form.parameters().is_empty() { input.value } else { named(form, &input.id).to_owned() };
    Input { value, ..input }
}

/// Returns the input for a name, followed by a candidate selector if the name is ambiguous.
pub(super) fn offering(lang: Lang, input: Input, choices: Vec<Choice>) -> Vec<Input> {
    let question = unclear(lang, &input.value, &choices, "rules-of-access-mean");
    let alike = Input::line(&format!("{}{ALIKE}", input.id), question, "off");
    let alike = (!choices.is_empty()).then_some(Input { typed: Typed::Radio(choices), ..alike });
    std::iter::once(input).chain(alike).collect()
}
