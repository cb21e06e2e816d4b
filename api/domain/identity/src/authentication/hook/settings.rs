//! The settings of a hook as administrators write them, and their validation.

use std::collections::BTreeSet;

use raft_store_core::AbortError;
use url::Url;

use super::record::{Hook, HookPoint};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::users::user::{Attribute, UserPatch};

/// Maximum number of a realm's hooks.
pub const MAX_HOOKS: usize = 16;
/// Maximum number of clients of one hook.
pub const MAX_HOOK_CLIENTS: usize = 100;
const MAX_ATTRIBUTES: usize = 32;
const MAX_URL_BYTES: usize = 2048;

/// The settings of a hook, without its secret.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct HookSettings {
    /// The name of a [`HookPoint`].
    pub point: String,
    /// `webhook`, which is the default, or `authzen`.
    pub format: String,
    /// The HTTPS URL that receives the requests.
    pub url: String,
    /// For a token hook: the IDs of its clients.
    pub clients: Vec<String>,
    /// The attributes that the hook may set.
    pub attributes: Vec<String>,
    /// For a sign-in hook: the page of its external step.
    pub redirect_url: String,
    /// `deny`, which is the default, or `continue`.
    pub on_failure: String,
    /// Whether the hook is not asked.
    pub disabled: bool,
    /// For `AuthZEN`: the token endpoint at which Woad gets its bearer token.
    pub token_url: String,
    /// The client ID for `token_url`.
    pub client_id: String,
}

/// The reason why a hook is not saved, deleted or tested.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum HookError {
    #[error("{0}: {1}")]
    InvalidField(&'static str, &'static str),
    #[error("clients: there is no client {0:?}")]
    ClientNotFound(String),
    #[error("no such hook")]
    NotFound,
    #[error("no such user")]
    UserNotFound,
    #[error("a realm can have at most {MAX_HOOKS} hooks")]
    TooMany,
    #[error("hooks are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for HookError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidField(..) => (ErrorClass::Invalid, "invalid-hook"),
            Self::ClientNotFound(_) => (ErrorClass::NotFound, "no-such-client"),
            Self::NotFound => (ErrorClass::NotFound, "no-such-hook"),
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-hooks"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Returns a URL as it was written, or an empty string for none.
fn parse_url(field: &'static str, text: &str) -> Result<String, HookError> {
    let text = text.trim();
    let is_bare = |url: Url| {
        url.scheme() == "https" && url.username().is_empty() && url.password().is_none() && url.fragment().is_none()
    };
    if text.is_empty()
        || (text.len() <= MAX_URL_BYTES && !text.contains(char::is_whitespace) && Url::parse(text).is_ok_and(is_bare))
    {
        Ok(text.to_owned())
    } else {
        Err(HookError::InvalidField(field, "must be an https URL without user name, password or fragment"))
    }
}

/// Returns whether a setting has the second of its two values. The first is its default.
fn parse_choice(text: &str, [default, other]: [&str; 2], error: HookError) -> Result<bool, HookError> {
    match text.trim().to_ascii_lowercase() {
        text if text.is_empty() || text == default => Ok(false),
        text if text == other => Ok(true),
        _ => Err(error),
    }
}

fn to_sorted(entries: &[String]) -> Vec<String> {
    let unique: BTreeSet<&str> = entries.iter().map(|entry| entry.trim()).filter(|entry| !entry.is_empty()).collect();
    unique.into_iter().map(str::to_owned).collect()
}

/// Whether a user could have these attributes.
pub(super) fn are_valid_attributes<'a>(pairs: impl Iterator<Item = (&'a str, &'a str)>) -> bool {
    let attributes =
        pairs.map(|(name, value)| Attribute { name: name.to_owned(), value: value.to_owned(), provenance: 0 });
    UserPatch { attributes: Some(attributes.collect()), ..UserPatch::default() }.validate().is_ok()
}

impl HookSettings {
    pub(super) fn from_stored(hook: &Hook) -> Result<Self, AbortError> {
        Ok(Self {
            point: hook.parse_point()?.name().to_owned(),
            format: if hook.is_authzen { "authzen" } else { "webhook" }.to_owned(),
            url: hook.url.clone(),
            clients: hook.clients.clone(),
            attributes: hook.attributes.clone(),
            redirect_url: hook.redirect_url.clone(),
            on_failure: if hook.continues_on_failure { "continue" } else { "deny" }.to_owned(),
            disabled: hook.disabled,
            token_url: hook.token_url.clone(),
            client_id: hook.client_id.clone(),
        })
    }

    /// Validates the settings, and builds a record without secrets.
    pub(super) fn to_stored(&self) -> Result<Hook, HookError> {
        let invalid = HookError::InvalidField;
        let point = HookPoint::parse(&self.point).ok_or(invalid("point", "must be registration, sign_in or token"))?;
        let hook = Hook {
            point: point as u32,
            is_authzen: parse_choice(
                &self.format,
                ["webhook", "authzen"],
                invalid("format", "must be webhook or authzen"),
            )?,
            url: parse_url("url", &self.url)?,
            clients: to_sorted(&self.clients),
            attributes: to_sorted(&self.attributes),
            redirect_url: parse_url("redirect_url", &self.redirect_url)?,
            continues_on_failure: parse_choice(
                &self.on_failure,
                ["deny", "continue"],
                invalid("on_failure", "must be deny or continue"),
            )?,
            disabled: self.disabled,
            token_url: parse_url("token_url", &self.token_url)?,
            client_id: self.client_id.trim().to_owned(),
            ..Hook::default()
        };
        let (has_attributes, has_step) = (!hook.attributes.is_empty(), !hook.redirect_url.is_empty());
        let violations = [
            (hook.url.is_empty(), "url", "is required"),
            (point != HookPoint::Token && !hook.clients.is_empty(), "clients", "only a token hook has clients"),
            (hook.clients.len() > MAX_HOOK_CLIENTS, "clients", "a hook can have at most 100 clients"),
            (
                has_attributes && point == HookPoint::Token,
                "attributes",
                "a token hook returns claims, and sets no attributes",
            ),
            (has_attributes && hook.is_authzen, "attributes", "a decision service sets no attributes"),
            (hook.attributes.len() > MAX_ATTRIBUTES, "attributes", "a hook can set at most 32 attributes"),
            (
                !are_valid_attributes(hook.attributes.iter().map(|name| (name.as_str(), "x"))),
                "attributes",
                "must be names of user attributes",
            ),
            (
                has_step && (point != HookPoint::SignIn || hook.is_authzen),
                "redirect_url",
                "only a sign-in hook in the format webhook has an external step",
            ),
            (
                hook.is_authzen && point == HookPoint::Registration,
                "format",
                "a decision service is asked only about sign-ins and tokens",
            ),
            (
                hook.continues_on_failure && (hook.is_authzen || has_step),
                "on_failure",
                "a decision service or an external step cannot be skipped",
            ),
            (!hook.is_authzen && !hook.token_url.is_empty(), "token_url", "only a decision service needs a token"),
            (
                hook.token_url.is_empty() != hook.client_id.is_empty(),
                "client_id",
                "must be set together with token_url",
            ),
            (hook.client_id.len() > MAX_URL_BYTES, "client_id", "is too long"),
        ];
        match violations.into_iter().find(|(is_violated, ..)| *is_violated) {
            Some((_, field, reason)) => Err(invalid(field, reason)),
            None => Ok(hook),
        }
    }
}
