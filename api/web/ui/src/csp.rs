//! The content security policy of our pages: they may do nothing but show our own style and pictures. Only pages for people who
//! are signed in, those for passkeys and the one that posts an answer have a script, our own; where passwords are typed and access is granted there is none.

/// For a page whose forms lead to us alone.
pub(crate) const OWN: &str = "default-src 'none'; style-src 'self'; img-src 'self'; frame-ancestors 'none'; \
    base-uri 'none'; form-action 'self'";
/// For one whose form leads on to an application. Chromium and Safari hold every redirect that follows a form to
/// `form-action`, also those of the application, which may send people on to any host: so there is none. Scripts are
/// forbidden and every value is escaped, so that the page has no form but ours.
pub(crate) const LEADING_ON: &str =
    "default-src 'none'; style-src 'self'; img-src 'self'; frame-ancestors 'none'; base-uri 'none'";
/// For a page of the console, whose script asks us for a list while somebody types.
pub(crate) const CONSOLE: &str = "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; \
    connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'self'";
/// As [`OWN`], with a script of ours: for passkeys, or to post an answer.
pub(crate) const SCRIPTED: &str = "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; \
    frame-ancestors 'none'; base-uri 'none'; form-action 'self'";
/// As [`LEADING_ON`], with that script.
pub(crate) const SCRIPTED_LEADING_ON: &str =
    "default-src 'none'; style-src 'self'; img-src 'self'; script-src 'self'; frame-ancestors 'none'; base-uri 'none'";
