//! Renders an email and queues it in the outbox.

use raft_store_core::{AbortError, ClusterLevel, Read as _, StoredRecord, Timestamp, Tx};
use serde_json::{Map, Value};
use woad_identity::events::outbox::{self, EmailContent, MessageContent, NewMessage, OutboxError, Priority};
use woad_identity::ids::MessageId;
use woad_identity::realms::realm::{Realm, Realms};
use woad_identity::text::{mailbox, to_single_line};
use woad_identity::users::user::User;

use super::html::render_html;
use super::kind::EmailKind;
use super::localise;
use super::template::RenderedEmail;

/// The maximum length of the name in a greeting, in characters.
const MAX_NAME: usize = 100;
/// The maximum number of recipients that one transaction notifies of an event. An email that replaces a queued one takes
/// about a dozen of the transaction's 1,024 mutations.
pub const MAX_RECIPIENTS: usize = 50;

/// The recipient of an email.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct EmailRecipient {
    /// The email address.
    pub email: String,
    /// The full name, for the greeting. May be empty.
    pub name: String,
    /// The preferred languages, in the format of the `Accept-Language` header. May be empty.
    pub language: String,
}

impl EmailRecipient {
    /// Returns the recipient for a user's primary email address, or `None` if they have none.
    #[must_use]
    pub fn from_user(user: &User) -> Option<Self> {
        let email = user.primary_email()?.value.clone();
        let language = [&user.preferred_language, &user.locale].into_iter().find(|tag| !tag.is_empty());
        Some(Self { email, name: full_name(user), language: language.cloned().unwrap_or_default() })
    }
}

/// Returns a user's display name or full name. It is empty if they have neither.
#[must_use]
pub fn full_name(user: &User) -> String {
    let parts = user.name.as_ref();
    let joined = parts.map(|name| format!("{} {}", name.given, name.family).trim().to_owned());
    let candidates = [Some(user.display_name.clone()), parts.map(|name| name.formatted.clone()), joined];
    candidates.into_iter().flatten().find(|name| !name.is_empty()).unwrap_or_default()
}

/// An email to be sent.
#[derive(Clone, Debug)]
pub struct EmailRequest<'a> {
    /// The kind of email.
    pub kind: EmailKind,
    /// The email address, with the name for the greeting and the preferred languages.
    pub recipient: &'a EmailRecipient,
    /// The template variables, such as `json!({ "group": name, "link": url })`: all that the kind's entry in `kind.rs`
    /// lists, except optional ones. `organisation_name` and `name` are always added.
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
/// Inner error: the email cannot be sent, and nothing is written. Actions of members and administrators continue
/// without the email; anonymous callers are asked to try again later. Outer error: when storage fails.
pub fn send(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    request: &EmailRequest<'_>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, AbortError> {
    send_with_priority(tx, realm, request, request.kind.priority(), random)
}

/// Like [`send`], but overrides the default priority of the email's kind.
pub(crate) fn send_with_priority(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    request: &EmailRequest<'_>,
    priority: Priority,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, AbortError> {
    if tx.level() < ClusterLevel::RELEASE_0_3 {
        return Ok(Err(OutboxError::UpgradeNotFinalised));
    }
    let EmailRequest { kind, recipient: to, values, topic, valid_until } = request;
    let values = complete_variables(*kind, realm, &to.name, values);
    let email = localise::render_localised(tx, realm, *kind, &to.language, &values)?;
    let to = mailbox::normalise(&to.email);
    let html = render_html(tx, realm, *kind, &email, &values, &to)?;
    let RenderedEmail { subject, text } = email.rendered;
    // A realm's own template may already have a signature.
    let text = if email.is_custom { text } else { format!("{text}\n-- \n{}\n", organisation_name(realm)) };
    let content = MessageContent::Email(EmailContent { to, subject, text, html });
    let new = NewMessage { purpose: kind.name(), content: &content, priority, topic, valid_until: *valid_until };
    Ok(outbox::enqueue(tx, Some(&realm.key), &new, random)?.into_inner())
}

/// Returns the absolute URL of a page, for links: `address(&realm.row, "/account")`.
#[must_use]
pub fn absolute_url(realm: &Realm, path: &str) -> String {
    woad_identity::tokens::discovery::endpoint_url(&realm.issuer, path)
}

/// Returns the realm's display name, or its ID if it has none.
fn organisation_name(realm: &StoredRecord<Realms>) -> String {
    if realm.row.display_name.is_empty() { realm.key.to_string() } else { realm.row.display_name.clone() }
}

/// Adds the variables that are always present, and a null value for each optional variable that is missing.
pub(super) fn complete_variables(
    kind: EmailKind,
    realm: &StoredRecord<Realms>,
    name: &str,
    values: &Value,
) -> Map<String, Value> {
    let mut variables: Map<String, Value> = kind
        .variables()
        .into_iter()
        .filter(|variable| variable.optional)
        .map(|variable| (variable.name.to_owned(), Value::Null))
        .collect();
    variables.extend(values.as_object().cloned().unwrap_or_default());
    variables.insert("organisation".to_owned(), organisation_name(realm).into());
    variables.insert("name".to_owned(), sanitise_greeting_name(name).into());
    variables
}

/// Returns the name to use in a greeting, or an empty string if it does not look like a name. Anonymous callers choose
/// both the name and the recipient, so an advertisement must not reach others as their "name".
fn sanitise_greeting_name(name: &str) -> String {
    let name = to_single_line(name, MAX_NAME);
    // `J.R. Tolkien` also has a dot, but no top-level domain after it.
    let is_host =
        |word: &str| word.split('.').skip(1).any(|label| label.chars().take_while(|c| c.is_alphabetic()).count() > 1);
    if name.contains(['/', '@', ':']) || name.split(' ').any(is_host) { String::new() } else { name }
}

/// Returns whether this realm sends email. The realm must have an email language; realms from earlier releases have
/// none, and may have no mail server.
#[must_use]
pub const fn is_email_enabled(realm: &Realm) -> bool {
    !realm.mail_language.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn greeting_uses_only_plausible_names() {
        for name in ["Mira Vogt", "J.R.R. Tolkien", "Dr. Ada L.", "Müller-Lüdenscheidt", "山田 太郎", "Jean d'Arc, 3."]
        {
            assert_eq!(sanitise_greeting_name(name), name);
        }
        for name in
            ["Win at cheap.example", "https://a.example", "a@b.example", "Click www.example.org/now", "see: a.de!"]
        {
            assert_eq!(sanitise_greeting_name(name), "", "{name}");
        }
        assert_eq!(sanitise_greeting_name("Mira\r\nBcc: Eve"), "");
        assert_eq!(sanitise_greeting_name(" Mira\n Vogt "), "Mira Vogt");
    }
}
