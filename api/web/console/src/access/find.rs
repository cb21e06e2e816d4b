//! People, groups and applications that somebody names in a form. Only an id, or a name that belongs to one alone, is enough: for
//! anything else the form comes back with those that may be meant.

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

/// How many are offered.
const OFFERED: usize = 20;
/// Stands behind a field's name in the name of the one for what may be meant.
const ALIKE: &str = "-alike";

/// What a name may mean.
pub(super) enum Found<T> {
    One(T),
    /// One of these, or more of them than are offered; none: nothing is called so.
    Several(Vec<Choice>),
}

/// A person, by their id, user name or e-mail address.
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

/// A group, by its id or full name.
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

/// An application, by its id. Anybody may register one under any name, so a name alone is never enough.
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

/// What is said of a name that is not clear. `none`: the message that nothing is called so.
pub(super) fn unclear(lang: Lang, text: &str, choices: &[Choice], none: &str) -> String {
    let key = if choices.is_empty() { none } else { "rules-of-access-mean" };
    lang.with(key, "text", one_line(text, 80))
}

/// What a form names in this field: what somebody chose, or else typed.
pub(super) fn named<'a>(form: &'a Form, id: &str) -> &'a str {
    trimmed(form.get(&format!("{id}{ALIKE}")).or_else(|| form.get(id)).unwrap_or_default())
}

/// The field of such a form with that in it, so that nobody is asked twice.
pub(super) fn typed_in(input: Input, form: &Form) -> Input {
    let value = if form.parameters().is_empty() { input.value } else { named(form, &input.id).to_owned() };
    Input { value, ..input }
}

/// A field for a name and, if that is not clear, what may be meant by it.
pub(super) fn offering(lang: Lang, input: Input, choices: Vec<Choice>) -> Vec<Input> {
    let question = unclear(lang, &input.value, &choices, "rules-of-access-mean");
    let alike = Input::line(&format!("{}{ALIKE}", input.id), question, "off");
    let alike = (!choices.is_empty()).then_some(Input { typed: Typed::Radio(choices), ..alike });
    std::iter::once(input).chain(alike).collect()
}
