//! The content security policies of Woad's pages, which may load only Woad's own styles and images. Only pages for
//! signed-in users, pages that offer passkeys (ADR 0073) or recovery codes, the choice of an institution and the
//! `form_post` page run a script, and only Woad's own. Consent pages run none.

/// The policy for a page whose forms submit only to Woad.
pub(crate) const SAME_ORIGIN_FORMS: &str = "default-src 'none'; style-src 'self'; img-src 'self'; frame-ancestors 'none'; \
    base-uri 'none'; form-action 'self'";
/// The policy for a page whose form redirects to a client. Chromium and Safari apply `form-action` to every redirect
/// after a form submission, including the client's redirects, which may lead to any host, so this policy omits the
/// directive. Scripts are forbidden and every value is escaped, so the page can contain only Woad's own forms.
pub(crate) const REDIRECTING_FORMS: &str =
    "default-src 'none'; style-src 'self'; img-src 'self'; frame-ancestors 'none'; base-uri 'none'";
/// The policy for a console page, whose script fetches lists from Woad while the user types.
pub(crate) const CONSOLE: &str = "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; \
    connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'";
/// Like [`SAME_ORIGIN_FORMS`], but allows Woad's scripts, for passkeys or to post a response.
pub(crate) const SAME_ORIGIN_FORMS_WITH_SCRIPT: &str = "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; \
    frame-ancestors 'none'; base-uri 'none'; form-action 'self'";
/// Like [`REDIRECTING_FORMS`], but allows Woad's scripts.
pub(crate) const REDIRECTING_FORMS_WITH_SCRIPT: &str =
    "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; frame-ancestors 'none'; base-uri 'none'";
