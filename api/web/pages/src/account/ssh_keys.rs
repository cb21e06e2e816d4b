//! `/account/ssh-keys`: users add and remove their SSH public keys.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_identity::text::trimmed;
use woad_identity::user::{self, LinkError, NewSshKey, Provenance, PublicKey, SshKeyFault, limits};
use woad_ui::menu::Place;
use woad_ui::outcome::Outcome;
use woad_ui::question::Question;
use woad_ui::visitor::Visitor;

use super::recent;
use crate::error::PageError;
use crate::faults::Faults;
use crate::html::plain;
use crate::input::{Input, Typed};
use crate::page;

/// The form fields. The key may span several lines.
const KEY: &str = "lines-key";
const NAME: &str = "name";
/// Whether the key is the primary one; sent by the button that undoes a removal.
const PRIMARY: &str = "primary";
const FINGERPRINT: &str = "fingerprint";

async fn draw(visitor: &Visitor, faults: Faults) -> Result<Response, PageError> {
    let (lang, form) = (visitor.lang(), visitor.form());
    let typed = |name: &str| form.get(name).unwrap_or_default();
    // A pasted private key must never be displayed again, not even on this page.
    let key = if PublicKey::pasted(typed(KEY)) == Err(SshKeyFault::Private) { "" } else { typed(KEY) };
    let inputs = vec![
        Input {
            typed: Typed::Lines,
            value: key.to_owned(),
            hint: lang.text("account-key-hint"),
            max: 8192,
            ..Input::line(KEY, lang.text("account-key-key"), "off")
        },
        Input {
            value: typed(NAME).to_owned(),
            hint: lang.text("account-key-name-hint"),
            required: false,
            max: limits::IDENTITY_LABEL,
            ..Input::line(NAME, lang.text("account-key-name"), "off")
        },
    ];
    let question = Question {
        title: lang.text("account-key-add"),
        words: vec![plain(&lang.text("account-key-words"))],
        inputs,
        faults,
        submit: lang.text("account-key-add"),
        action: "/account/ssh-keys".to_owned(),
        back: "/account".to_owned(),
        ..Question::default()
    };
    visitor.ask(Place::Account, question).await
}

/// Handles `GET /account/ssh-keys`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::opening(services, call).await?;
    recent::or_again(&visitor).await?;
    draw(&visitor, Faults::none()).await
}

/// Parses the pasted key. Its label is the name that the user entered or, if that is empty, the comment after the key.
fn read(visitor: &Visitor) -> Result<NewSshKey, SshKeyFault> {
    let typed = |name: &str| trimmed(visitor.form().get(name).unwrap_or_default());
    let (key, comment) = PublicKey::pasted(typed(KEY))?;
    let name = if typed(NAME).is_empty() { comment.as_str() } else { typed(NAME) };
    let label: String = name.chars().take(limits::IDENTITY_LABEL).collect();
    Ok(NewSshKey { key, label: label.trim_end().to_owned(), primary: visitor.form().has(PRIMARY) })
}

/// Returns the form field that an error belongs to, and its message key.
const fn fault(error: LinkError) -> (&'static str, &'static str) {
    match error {
        LinkError::SshKey(SshKeyFault::Private) => (KEY, "account-key-private"),
        LinkError::SshKey(SshKeyFault::Type | SshKeyFault::Weak) => (KEY, "account-key-weak"),
        LinkError::Taken(_) | LinkError::Erased(_) => (KEY, "account-key-taken"),
        LinkError::TooMany(_) => (KEY, "account-key-too-many"),
        LinkError::Invalid(_) => (NAME, "register-wrong"),
        LinkError::SshKey(_) | LinkError::Certificate(_) | LinkError::NotFound => (KEY, "account-key-none"),
    }
}

/// Handles `POST /account/ssh-keys`. Adding a key that the user already has renames it.
pub(crate) async fn add(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    if visitor.only_shows() {
        return draw(&visitor, Faults::none()).await;
    }
    recent::or_again(&visitor).await?;
    let (lang, id, by) = (visitor.lang(), visitor.id(), Provenance::Themselves);
    let added = match read(&visitor) {
        Ok(new) => {
            let caller = &visitor.caller;
            let added = visitor.transact(|tx| user::add_ssh_key(tx, visitor.realm(), id, &new, by, caller)).await?;
            added.map(|_| new.key)
        }
        Err(fault) => Err(LinkError::SshKey(fault)),
    };
    match added {
        Ok(key) => {
            let words = lang.with("account-key-added", "fingerprint", format!("SHA256:{}", key.fingerprint()));
            visitor.tell("/account", Outcome::good(words)).await
        }
        Err(error) => {
            let (field, key) = fault(error);
            draw(&visitor, Faults::one(field, lang.text(key))).await
        }
    }
}

/// Handles `POST /account/ssh-keys/remove`. If the key no longer exists, nothing happens.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let visitor = Visitor::sending(services, call).await?;
    let fingerprint = visitor.form().get(FINGERPRINT).unwrap_or_default();
    let known = visitor.session.user().row.ssh_keys.iter().find(|one| one.fingerprint == fingerprint);
    let Some(known) = known.filter(|_| !visitor.only_shows()) else { return Ok(page::see_other("/account")) };
    let (realm, id, caller) = (visitor.realm(), visitor.id(), &visitor.caller);
    let _already_gone = visitor.transact(|tx| user::remove_ssh_key(tx, realm, id, fingerprint, caller)).await?;
    let mut back = vec![(KEY, known.value.as_str()), (NAME, known.label.as_str())];
    if known.primary {
        back.push((PRIMARY, "true"));
    }
    let words = visitor.lang().with("account-key-removed", "fingerprint", format!("SHA256:{fingerprint}"));
    visitor.tell("/account", Outcome::good(words).with_undo("/account/ssh-keys", &back)).await
}
