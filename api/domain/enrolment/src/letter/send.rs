//! Renders an email and queues it in the outbox.

use raft_store_core::{Abort, Level, Read as _, Stored, Timestamp, Tx};
use serde_json::{Map, Value};
use woad_identity::ids::MessageId;
use woad_identity::outbox::{self, Content, Mail, NewMessage, OutboxError, Priority};
use woad_identity::realm::{Realm, Realms};
use woad_identity::text::{mailbox, one_line};
use woad_identity::user::User;

use super::kind::Letter;
use super::text;

/// The maximum length of the name in a greeting, in characters.
const MAX_NAME: usize = 100;

/// The recipient of an email.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct To {
    /// The email address.
    pub address: String,
    /// The full name, for the greeting. May be empty.
    pub name: String,
    /// The preferred languages, in the format of the `Accept-Language` header. May be empty.
    pub language: String,
}

impl To {
    /// Returns the recipient for a user's primary email address, or `None` if they have none.
    #[must_use]
    pub fn person(person: &User) -> Option<Self> {
        let address = person.primary_email()?.value.clone();
        let language = [&person.preferred_language, &person.locale].into_iter().find(|tag| !tag.is_empty());
        Some(Self { address, name: name(person), language: language.cloned().unwrap_or_default() })
    }
}

/// Returns a user's display name or full name. It is empty if they have neither.
#[must_use]
pub fn name(person: &User) -> String {
    let parts = person.name.as_ref();
    let whole = parts.map(|name| format!("{} {}", name.given, name.family).trim().to_owned());
    let given = [Some(person.display_name.clone()), parts.map(|name| name.formatted.clone()), whole];
    given.into_iter().flatten().find(|name| !name.is_empty()).unwrap_or_default()
}

/// An email to be sent.
#[derive(Clone, Debug)]
pub struct Mailing<'a> {
    /// The kind of email.
    pub letter: Letter,
    /// The recipient.
    pub to: &'a To,
    /// The template variables, such as `json!({ "group": name, "link": url })`: all that the kind's entry in `kind.rs`
    /// lists, except optional ones. `organisation` and `name` are always added.
    pub values: Value,
    /// The deduplication key, or empty for none. Of a realm's queued emails with the same topic only the newest is
    /// sent, so the topic must also identify the recipient.
    pub topic: &'a str,
    /// The expiry time of the link in the email, or `None` if it has no expiring link.
    pub valid_until: Option<Timestamp>,
}

/// Queues an email, which is sent soon after the commit. `random` is used for its ID.
///
/// # Errors
/// Inner: the email cannot be sent, and nothing is written. Actions of members and administrators continue without the
/// email; anonymous callers are asked to try again later. Outer: when storage fails.
pub fn send(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    mailing: &Mailing<'_>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, Abort> {
    send_with_priority(tx, realm, mailing, mailing.letter.priority(), random)
}

/// Like [`send`], but overrides the default priority of the email's kind.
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

/// Returns the absolute URL of a page, for links: `address(&realm.row, "/account")`.
#[must_use]
pub fn address(realm: &Realm, path: &str) -> String {
    woad_identity::discovery::endpoint(&realm.issuer, path)
}

/// Returns the realm's display name, or its ID if it has none.
fn organisation(realm: &Stored<Realms>) -> String {
    if realm.row.display_name.is_empty() { realm.key.to_string() } else { realm.row.display_name.clone() }
}

/// Adds the variables that are always present, and a null value for each optional variable that is missing.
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

/// Returns the name to use in a greeting, or an empty string if it does not look like a name. Anonymous callers choose
/// both the name and the recipient, so an advertisement must not reach others as their "name".
fn greeted(name: &str) -> String {
    let name = one_line(name, MAX_NAME);
    // `J.R. Tolkien` also has a dot, but no top-level domain after it.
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
