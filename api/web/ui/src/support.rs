//! The realm's support contact, which users can ask for help.

use askama::filters::Safe;
use url::form_urlencoded::byte_serialize;
use woad_identity::realm::Realm;

use crate::html::{around, around_link};
use crate::text::Lang;

/// Returns the page's link to the realm's support: its help page or, if there is none, its email address.
#[must_use]
pub fn href(realm: &Realm) -> Option<String> {
    page(realm).or_else(|| mail(realm))
}

/// Returns the target of the link in [`ask`].
#[must_use]
pub fn asked(realm: &Realm) -> Option<String> {
    mail(realm).or_else(|| page(realm))
}

fn page(realm: &Realm) -> Option<String> {
    Some(realm.support_url.clone()).filter(|url| !url.is_empty())
}

fn mail(realm: &Realm) -> Option<String> {
    let (local, domain) = realm.support_mail.split_once('@')?;
    // RFC 6068 §2: a `?` or `&` in the address would start the email's headers.
    let encoded = |part: &str| byte_serialize(part.as_bytes()).collect::<String>();
    Some(format!("mailto:{}@{}", encoded(local), encoded(domain)))
}

/// Renders a message that tells users whom to contact. Its `$contact` is the support email address or help page. If the
/// realm has neither, the message `general` is used, which mentions the `$organisation`.
#[must_use]
pub fn ask(lang: Lang, realm: &Realm, organisation: &str, key: &str, general: &str) -> Safe<String> {
    match (mail(realm), realm.support_url.as_str()) {
        (Some(href), _) => around_link(lang, key, "contact", &href, &realm.support_mail),
        (None, "") => around(lang, general, "organisation", organisation),
        (None, href) => around_link(lang, key, "contact", href, &lang.text("shell-support")),
    }
}
