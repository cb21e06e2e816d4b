//! Sending a mail.

use raft_store_core::{Abort, Level, Read as _, Stored, Timestamp, Tx};
use serde_json::{Map, Value};
use woad_identity::ids::MessageId;
use woad_identity::outbox::{self, Content, Mail, NewMessage, OutboxError, Priority};
use woad_identity::realm::{Realm, Realms};
use woad_identity::text::{mailbox, one_line};
use woad_identity::user::User;

use super::kind::Letter;
use super::text;

/// Characters of a name in a greeting.
const MAX_NAME: usize = 100;

/// Who gets a mail.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct To {
    /// The e-mail address.
    pub address: String,
    /// The whole name, for the greeting. May be empty.
    pub name: String,
    /// The languages that they have chosen, as in the `Accept-Language` header. May be empty.
    pub language: String,
}

impl To {
    /// At the address that a person uses. `None`: they have none.
    #[must_use]
    pub fn person(person: &User) -> Option<Self> {
        let address = person.primary_email()?.value.clone();
        let language = [&person.preferred_language, &person.locale].into_iter().find(|tag| !tag.is_empty());
        Some(Self { address, name: name(person), language: language.cloned().unwrap_or_default() })
    }
}

/// What a person is called.
#[must_use]
pub fn name(person: &User) -> String {
    let parts = person.name.as_ref();
    let whole = parts.map(|name| format!("{} {}", name.given, name.family).trim().to_owned());
    let given = [Some(person.display_name.clone()), parts.map(|name| name.formatted.clone()), whole];
    given.into_iter().flatten().find(|name| !name.is_empty()).unwrap_or_default()
}

/// A mail to be sent.
#[derive(Clone, Debug)]
pub struct Mailing<'a> {
    /// What it says.
    pub letter: Letter,
    /// Who gets it.
    pub to: &'a To,
    /// What its text names, as in `json!({ "group": name, "link": url })`: all that the letter's entry in `kind.rs` lists, but for
    /// what may be missing. `organisation` and `name` are always there.
    pub values: Value,
    /// Of several waiting mails of a realm with one topic only the newest is sent, so it has to name the reader as well; empty: none.
    pub topic: &'a str,
    /// When the link in it ends; `None`: it has none that does.
    pub valid_until: Option<Timestamp>,
}

/// Writes a mail, which is sent soon after the commit. `random` makes its id.
///
/// # Errors
/// Inner: it can't be sent, and nothing is written. What members and administrators do goes on without the mail; strangers are asked
/// to come back later. Outer: when storage fails.
pub fn send(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    mailing: &Mailing<'_>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, Abort> {
    send_with_priority(tx, realm, mailing, mailing.letter.priority(), random)
}

/// As [`send`], with another priority than the usual one of its kind.
pub(crate) fn send_with_priority(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    mailing: &Mailing<'_>,
    priority: Priority,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, Abort> {
    if tx.level() < Level::PEOPLE {
        return Ok(Err(OutboxError::NotYet));
    }
    let Mailing { letter, to, values, topic, valid_until } = mailing;
    let values = whole(*letter, realm, &to.name, values);
    let written = text::write(tx, realm, *letter, &to.language, &values)?;
    let (to, html) = (mailbox::normalise(&to.address), String::new());
    let content = Content::Mail(Mail { to, subject: written.subject, text: written.text, html });
    let new = NewMessage { about: letter.name(), content: &content, priority, topic, valid_until: *valid_until };
    Ok(outbox::put(tx, Some(&realm.key), &new, random)?.into_inner())
}

/// The whole address of a page, for links: `address(&realm.row, "/account")`.
#[must_use]
pub fn address(realm: &Realm, path: &str) -> String {
    woad_identity::discovery::endpoint(&realm.issuer, path)
}

/// What a realm is called.
fn organisation(realm: &Stored<Realms>) -> String {
    if realm.row.display_name.is_empty() { realm.key.to_string() } else { realm.row.display_name.clone() }
}

/// The values with those that are always there, and an empty one for each that is missing and may be.
pub(super) fn whole(letter: Letter, realm: &Stored<Realms>, name: &str, values: &Value) -> Map<String, Value> {
    let mut all: Map<String, Value> = letter
        .samples()
        .into_iter()
        .filter(|sample| sample.optional)
        .map(|sample| (sample.name.to_owned(), Value::Null))
        .collect();
    all.extend(values.as_object().cloned().unwrap_or_default());
    all.insert("organisation".to_owned(), organisation(realm).into());
    all.insert("name".to_owned(), greeted(name).into());
    all
}

/// A name as it may stand in a greeting; empty: it is none. Strangers say who they are, and whom we write to: an advertisement must
/// not reach others as their "name".
fn greeted(name: &str) -> String {
    let name = one_line(name, MAX_NAME);
    // `J.R. Tolkien` has a dot, too, but no top-level domain behind it.
    let is_host =
        |word: &str| word.split('.').skip(1).any(|label| label.chars().take_while(|c| c.is_alphabetic()).count() > 1);
    if name.contains(['/', '@', ':']) || name.split(' ').any(is_host) { String::new() } else { name }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn people_are_greeted_by_names_alone() {
        for name in ["Mira Vogt", "J.R.R. Tolkien", "Dr. Ada L.", "Müller-Lüdenscheidt", "山田 太郎", "Jean d'Arc, 3."]
        {
            assert_eq!(greeted(name), name);
        }
        for name in
            ["Win at cheap.example", "https://a.example", "a@b.example", "Click www.example.org/now", "see: a.de!"]
        {
            assert_eq!(greeted(name), "", "{name}");
        }
        assert_eq!(greeted("Mira\r\nBcc: Eve"), "");
        assert_eq!(greeted(" Mira\n Vogt "), "Mira Vogt");
    }
}
