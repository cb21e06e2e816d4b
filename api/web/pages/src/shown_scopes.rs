//! The hidden field in which a consent form returns the scopes that it showed, so that no others are granted.

use woad_http::Form;
use woad_identity::tokens::scope::ScopeList;
use woad_ui::field_change::fingerprint;

const LIST_FIELD: &str = "scope";
const FINGERPRINT_FIELD: &str = "scope-fingerprint";
/// A longer list is replaced by its fingerprint, because it could make both the page and the submitted form too large.
const MAX_LIST_BYTES: usize = 4 * 1024;

/// The hidden field, for a template.
pub(crate) struct ShownScopesField {
    pub(crate) name: &'static str,
    pub(crate) value: String,
}

impl ShownScopesField {
    pub(crate) fn new(scopes: &ScopeList) -> Self {
        let list = scopes.to_string();
        if list.len() <= MAX_LIST_BYTES {
            Self { name: LIST_FIELD, value: list }
        } else {
            Self { name: FINGERPRINT_FIELD, value: fingerprint(&list) }
        }
    }
}

/// The content of the submitted field.
pub(crate) enum ShownScopes<'a> {
    List(ScopeList),
    Fingerprint(ScopeFingerprint<'a>),
}

impl<'a> ShownScopes<'a> {
    /// Returns `None` if the field is malformed.
    pub(crate) fn from_form(form: &'a Form) -> Option<Self> {
        match form.get(FINGERPRINT_FIELD) {
            Some(value) => Some(Self::Fingerprint(ScopeFingerprint(value))),
            None => ScopeList::parse(form.get(LIST_FIELD).unwrap_or_default()).ok().map(Self::List),
        }
    }
}

/// The fingerprint of a long list of scopes.
pub(crate) struct ScopeFingerprint<'a>(&'a str);

impl ScopeFingerprint<'_> {
    /// Returns the scopes that a page would show now, if they are those that the form showed. Otherwise returns no
    /// scopes, so that the approval is rejected as outdated.
    pub(crate) fn resolve(&self, current: &ScopeList) -> ScopeList {
        if fingerprint(&current.to_string()) == self.0 { current.clone() } else { ScopeList::default() }
    }
}
