//! A realm's email templates: listing, overriding and previewing them, for administrators and operators.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::lifecycle::email_template::{self, EmailTemplate, EmailTemplates};
use woad_identity::realms::realm::Realms;
use woad_identity::{ClassifiedError, ErrorClass, RealmId, TxResult, unchecked};

use super::kind::EmailKind;
use super::send::complete_variables;
use super::template::{RenderedEmail, TemplateError, normalise_source, render};

/// The template for one kind of email in one language.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ResolvedTemplate {
    /// The kind of email.
    pub kind: EmailKind,
    /// The template's language.
    pub language: String,
    /// Whether this is the realm's custom template rather than the built-in one.
    pub is_custom: bool,
    /// The template source.
    pub source: String,
}

/// An error from looking up or overriding an email template.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum EmailTemplateError {
    /// There is no such kind of email.
    #[error("there is no email template {0:?}; list the templates with `woadctl email-template list`")]
    UnknownKind(String),
    /// The language code is invalid.
    #[error("the language must be a code of two or three letters, such as en or de")]
    InvalidLanguage,
    /// There is no template in this language.
    #[error("there is no template in this language")]
    NotFound,
    /// The template does not render.
    #[error(transparent)]
    Render(#[from] TemplateError),
}

impl ClassifiedError for EmailTemplateError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UnknownKind(_) => (ErrorClass::NotFound, "no-such-letter"),
            Self::NotFound => (ErrorClass::NotFound, "no-such-text"),
            Self::InvalidLanguage => (ErrorClass::Invalid, "invalid-language"),
            Self::Render(_) => (ErrorClass::Invalid, "invalid-text"),
        }
    }
}

/// A kind of email and a language, as specified by an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EmailTemplateKey {
    kind: EmailKind,
    language: String,
}

impl EmailTemplateKey {
    /// Parses and validates the kind and the language.
    ///
    /// # Errors
    /// When the kind of email does not exist, or the language code is invalid.
    pub fn parse(kind: &str, language: &str) -> Result<Self, EmailTemplateError> {
        let name = kind.trim().to_ascii_lowercase();
        let kind = EmailKind::from_name(&name).ok_or(EmailTemplateError::UnknownKind(name))?;
        let language = language.trim().to_ascii_lowercase();
        if email_template::is_language(&language) {
            Ok(Self { kind, language })
        } else {
            Err(EmailTemplateError::InvalidLanguage)
        }
    }
}

/// Lists all email templates of a realm.
///
/// # Errors
/// When storage fails, or the caller may not see the realm.
pub fn list(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Vec<ResolvedTemplate>, AbortError> {
    access::authorize(read, realm, caller, Permission::ReadRealm)?;
    let overrides = email_template::list(read, realm)?;
    let mut templates = Vec::new();
    for kind in EmailKind::ALL {
        let overrides: Vec<_> = overrides.iter().filter(|template| template.key.1 == kind.name()).collect();
        let is_overridden = |language: &str| overrides.iter().any(|template| template.key.2 == language);
        let built_in = kind.built_in_templates().into_iter().filter(|(language, _)| !is_overridden(language));
        templates.extend(built_in.map(|(language, source)| from_built_in(*kind, language, source)));
        templates.extend(overrides.iter().map(|template| from_override(*kind, template)));
    }
    Ok(templates)
}

fn from_built_in(kind: EmailKind, language: &str, source: &str) -> ResolvedTemplate {
    ResolvedTemplate { kind, language: language.to_owned(), is_custom: false, source: source.to_owned() }
}

fn from_override(kind: EmailKind, template: &StoredRecord<EmailTemplates>) -> ResolvedTemplate {
    ResolvedTemplate { kind, language: template.key.2.clone(), is_custom: true, source: template.row.source.clone() }
}

/// Loads one email template.
///
/// # Errors
/// Inner error: there is no template in this language. Outer error: when storage fails, or the caller may not see the
/// realm.
pub fn load(
    read: &dyn Read,
    realm: &RealmId,
    key: &EmailTemplateKey,
    caller: &Caller,
) -> Result<Result<ResolvedTemplate, EmailTemplateError>, AbortError> {
    access::authorize(read, realm, caller, Permission::ReadRealm)?;
    let EmailTemplateKey { kind, language } = key;
    if let Some(template) = email_template::get(read, realm, kind.name(), language)? {
        return Ok(Ok(from_override(*kind, &template)));
    }
    let built_in = kind.built_in_template(language).map(|source| from_built_in(*kind, language, source));
    Ok(built_in.ok_or(EmailTemplateError::NotFound))
}

/// Renders an email as a user would receive it, with example values. Uses `source` if it is given, and otherwise the
/// realm's current template.
///
/// # Errors
/// Inner error: there is no template in this language, or it does not render. Outer error: when storage fails, or the
/// caller may not see the realm.
pub fn preview(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    key: &EmailTemplateKey,
    source: Option<&str>,
    caller: &Caller,
) -> Result<Result<RenderedEmail, EmailTemplateError>, AbortError> {
    let template = match load(read, &realm.key, key, caller)? {
        Ok(template) => template.source,
        Err(error) if source.is_none() => return Ok(Err(error)),
        Err(_) => String::new(),
    };
    let source = source.map_or(template, normalise_source);
    Ok(render_with_examples(realm, key.kind, &source).map_err(EmailTemplateError::from))
}

/// Renders a template with all example values, after checking that it also renders without the optional ones.
pub(super) fn render_with_examples(
    realm: &StoredRecord<Realms>,
    kind: EmailKind,
    source: &str,
) -> Result<RenderedEmail, TemplateError> {
    render(source, &complete_variables(kind, realm, "", &kind.minimal_example_values().into()))?;
    render(source, &complete_variables(kind, realm, "Mira Vogt", &kind.example_values().into()))
}

/// Overrides a template, or adds one in another language.
///
/// # Errors
/// Inner error: the template does not render; nothing is written in that case.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    key: &EmailTemplateKey,
    source: &str,
    caller: &Caller,
) -> TxResult<(), EmailTemplateError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let source = normalise_source(source);
    if let Err(error) = render_with_examples(realm, key.kind, &source) {
        return Ok(TxDecision::NoWrite(Err(error.into())));
    }
    let EmailTemplateKey { kind, language } = key;
    let row = EmailTemplate { source, changed_ms: tx.now().0 };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<EmailTemplates>((realm.key.clone(), kind.name().to_owned(), language.clone()), row)?;
    unchecked::record_event(tx, &write_access, "letter.set", kind.name(), json!({ "language": language }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Reverts to the built-in template. If there is none in this language, recipients get another language.
///
/// # Errors
/// Inner error: the realm has no custom template for this kind and language.
pub fn reset(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    key: &EmailTemplateKey,
    caller: &Caller,
) -> TxResult<(), EmailTemplateError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let EmailTemplateKey { kind, language } = key;
    if email_template::get(tx, realm, kind.name(), language)?.is_none() {
        return Ok(TxDecision::NoWrite(Err(EmailTemplateError::NotFound)));
    }
    tx.delete::<EmailTemplates>(&(realm.clone(), kind.name().to_owned(), language.clone()))?;
    unchecked::record_event(tx, &write_access, "letter.reset", kind.name(), json!({ "language": language }))?;
    Ok(TxDecision::Commit(Ok(())))
}
