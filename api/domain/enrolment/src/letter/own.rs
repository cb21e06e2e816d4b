//! A realm's email templates: listing, overriding and previewing them, for administrators and operators.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Right};
use woad_identity::letter_text::{self, LetterText, LetterTexts};
use woad_identity::realm::Realms;
use woad_identity::{Class, Decided, RealmId, Refusal, domain};

use super::kind::Letter;
use super::send::whole;
use super::template::{TemplateFault, Written, normalized, render};

/// The template for one kind of email in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Text {
    /// The kind of email.
    pub letter: Letter,
    /// The template's language.
    pub language: String,
    /// Whether this is the realm's custom template rather than the built-in one.
    pub replaced: bool,
    /// The template source.
    pub source: String,
}

/// An error from looking up or overriding an email template.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TextError {
    /// There is no such kind of email.
    #[error("there is no email template {0:?}; woadctl letter list shows all of them")]
    NoSuchLetter(String),
    /// The language code is invalid.
    #[error("the language must be a code of two or three letters, such as en or de")]
    Language,
    /// There is no template in this language.
    #[error("there is no template in this language")]
    NoSuchText,
    /// The template does not render.
    #[error(transparent)]
    Template(#[from] TemplateFault),
}

impl Refusal for TextError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchLetter(_) => (Class::NotFound, "no-such-letter"),
            Self::NoSuchText => (Class::NotFound, "no-such-text"),
            Self::Language => (Class::Invalid, "invalid-language"),
            Self::Template(_) => (Class::Invalid, "invalid-text"),
        }
    }
}

/// A kind of email and a language, as specified by an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Place {
    letter: Letter,
    language: String,
}

impl Place {
    /// Parses and validates the kind and the language.
    ///
    /// # Errors
    /// When the kind of email does not exist, or the language code is invalid.
    pub fn parse(letter: &str, language: &str) -> Result<Self, TextError> {
        let name = letter.trim().to_ascii_lowercase();
        let letter = Letter::by_name(&name).ok_or(TextError::NoSuchLetter(name))?;
        let language = language.trim().to_ascii_lowercase();
        if letter_text::is_language(&language) { Ok(Self { letter, language }) } else { Err(TextError::Language) }
    }
}

/// Lists all email templates of a realm.
///
/// # Errors
/// When storage fails, or the caller may not see the realm.
pub fn list(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<Vec<Text>, Abort> {
    access::may(read, realm, caller, Right::ReadRealm)?;
    let own = letter_text::list(read, realm)?;
    let mut all = Vec::new();
    for letter in Letter::ALL {
        let own: Vec<_> = own.iter().filter(|text| text.key.1 == letter.name()).collect();
        let is_replaced = |language: &str| own.iter().any(|text| text.key.2 == language);
        let given = letter.texts().into_iter().filter(|(language, _)| !is_replaced(language));
        all.extend(given.map(|(language, source)| of_woad(*letter, language, source)));
        all.extend(own.iter().map(|text| of_realm(*letter, text)));
    }
    Ok(all)
}

fn of_woad(letter: Letter, language: &str, source: &str) -> Text {
    Text { letter, language: language.to_owned(), replaced: false, source: source.to_owned() }
}

fn of_realm(letter: Letter, text: &Stored<LetterTexts>) -> Text {
    Text { letter, language: text.key.2.clone(), replaced: true, source: text.row.source.clone() }
}

/// Loads one email template.
///
/// # Errors
/// Inner: there is no template in this language. Outer: when storage fails, or the caller may not see the realm.
pub fn show(
    read: &impl Read,
    realm: &RealmId,
    place: &Place,
    caller: &Caller,
) -> Result<Result<Text, TextError>, Abort> {
    access::may(read, realm, caller, Right::ReadRealm)?;
    let Place { letter, language } = place;
    if let Some(text) = letter_text::get(read, realm, letter.name(), language)? {
        return Ok(Ok(of_realm(*letter, &text)));
    }
    let given = letter.own_text(language).map(|source| of_woad(*letter, language, source));
    Ok(given.ok_or(TextError::NoSuchText))
}

/// Renders an email as a user would receive it, with example values. Uses `source` if it is given, and otherwise the
/// realm's current template.
///
/// # Errors
/// Inner: there is no template in this language, or it does not render. Outer: when storage fails, or the caller may
/// not see the realm.
pub fn preview(
    read: &impl Read,
    realm: &Stored<Realms>,
    place: &Place,
    source: Option<&str>,
    caller: &Caller,
) -> Result<Result<Written, TextError>, Abort> {
    let text = match show(read, &realm.key, place, caller)? {
        Ok(text) => text.source,
        Err(error) if source.is_none() => return Ok(Err(error)),
        Err(_) => String::new(),
    };
    let source = source.map_or(text, normalized);
    Ok(tried(realm, place.letter, &source).map_err(TextError::from))
}

/// Renders a template with all example values, after checking that it also renders without the optional ones.
pub(super) fn tried(realm: &Stored<Realms>, letter: Letter, source: &str) -> Result<Written, TemplateFault> {
    render(source, &whole(letter, realm, "", &letter.example(false).into()))?;
    render(source, &whole(letter, realm, "Mira Vogt", &letter.example(true).into()))
}

/// Overrides a template, or adds one in another language.
///
/// # Errors
/// Inner: the template does not render; nothing is written in that case.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    place: &Place,
    source: &str,
    caller: &Caller,
) -> Decided<(), TextError> {
    let allowed = access::may(tx, &realm.key, caller, Right::Administer)?;
    let source = normalized(source);
    if let Err(fault) = tried(realm, place.letter, &source) {
        return Ok(TxDecision::NoWrite(Err(fault.into())));
    }
    let Place { letter, language } = place;
    let row = LetterText { source, changed_ms: tx.now().0 };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<LetterTexts>((realm.key.clone(), letter.name().to_owned(), language.clone()), row)?;
    domain::record(tx, &allowed, "letter.set", letter.name(), json!({ "language": language }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Reverts to the built-in template. If there is none in this language, recipients get another language.
///
/// # Errors
/// Inner: the realm has no custom template for this kind and language.
pub fn reset(tx: &mut Tx<'_>, realm: &RealmId, place: &Place, caller: &Caller) -> Decided<(), TextError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Place { letter, language } = place;
    if letter_text::get(tx, realm, letter.name(), language)?.is_none() {
        return Ok(TxDecision::NoWrite(Err(TextError::NoSuchText)));
    }
    tx.delete::<LetterTexts>(&(realm.clone(), letter.name().to_owned(), language.clone()))?;
    domain::record(tx, &allowed, "letter.reset", letter.name(), json!({ "language": language }))?;
    Ok(TxDecision::Commit(Ok(())))
}
