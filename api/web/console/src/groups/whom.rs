//! Resolves a user from typed text: a username, an email address or part of a name.

use raft_store_core::{Abort, Stored, View};
use woad_enrolment::group_request::called;
use woad_identity::UserId;
use woad_identity::access::Seen;
use woad_identity::listing::OfRealm;
use woad_identity::listing::people::Query;
use woad_identity::text::trimmed;
use woad_identity::user::Users;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

/// The maximum number of candidates offered.
const FEW: usize = 10;

/// The result of resolving a user.
#[derive(Debug)]
pub(super) enum Whom {
    /// Exactly one user has this username or email address.
    One(UserId),
    /// The candidates to choose from; at most [`FEW`].
    Several(Vec<Stored<Users>>),
    /// No user matches.
    Nobody,
}

/// Resolves `text` to a user or to a list of candidates.
pub(super) fn look(seen: Seen<'_, View<'_>>, lists: &OfRealm, text: &str) -> Result<Whom, Abort> {
    // Accept the form that email clients copy: `Mira Vogt <mira@example.org>`.
    let address = text.split_once('<').and_then(|(_, rest)| rest.split_once('>')).map(|(address, _)| address);
    let text = trimmed(address.unwrap_or(text));
    if let Some(person) = seen.user_by_name(text)? {
        return Ok(Whom::One(person.key.1));
    }
    let mut found = seen.users_by_email(text)?;
    if let [person] = found.as_slice() {
        return Ok(Whom::One(person.key.1));
    }
    if found.is_empty() {
        let words = Query::words(text);
        if words.is_empty() {
            return Ok(Whom::Nobody);
        }
        for id in (Query { words, summary_only: seen.is_summary_only(), count: FEW, ..Query::default() })
            .page(&lists.users)
            .ids
        {
            found.extend(seen.user(UserId(id))?);
        }
    }
    found.truncate(FEW);
    Ok(if found.is_empty() { Whom::Nobody } else { Whom::Several(found) })
}

/// Builds the input for choosing which of these users `text` refers to. Its value is the chosen user's ID.
pub(super) fn question(lang: Lang, id: &str, text: &str, people: &[Stored<Users>]) -> Input {
    let choice = |person: &Stored<Users>| {
        let email = person.row.primary_email().map(|email| email.value.clone());
        let known = [Some(person.row.user_name.clone()), email];
        Choice {
            value: person.key.1.to_string(),
            words: called(&person.row),
            hint: known.into_iter().flatten().collect::<Vec<_>>().join(" · "),
        }
    };
    let choices = people.iter().map(choice).collect();
    Input { typed: Typed::Radio(choices), ..Input::line(id, lang.with("group-page-whom", "text", text), "off") }
}
