//! The realm's support contact, which users can ask for help.

use askama::filters::Safe;
use url::form_urlencoded::byte_serialize;
use woad_identity::realms::realm::Realm;

use crate::html::{message_with_link, message_with_text};
use crate::i18n::Lang;

/// Returns the page's link to the realm's support: its help page or, if there is none, its email address.
#[must_use]
pub fn href(realm: &Realm) -> Option<String> {
    help_page_url(realm).or_else(|| mailto_url(realm))
}

/// Returns the target of the link in [`contact_message`].
#[must_use]
pub fn contact_href(realm: &Realm) -> Option<String> {
    mailto_url(realm).or_else(|| help_page_url(realm))
}

fn help_page_url(realm: &Realm) -> Option<String> {
    Some(realm.support_url.clone()).filter(|url| !url.is_empty())
}

fn mailto_url(realm: &Realm) -> Option<String> {
    let (local, domain) = realm.support_mail.split_once('@')?;
    // RFC 6068 §2: a `?` or `&` in the address would start the email's headers.
    let percent_encode = |part: &str| byte_serialize(part.as_bytes()).collect::<String>();
    Some(format!("mailto:{}@{}", percent_encode(local), percent_encode(domain)))
}

/// Renders a message that tells users whom to contact. Its `$contact` is the support email address or help page. If the
/// realm has neither, the message `fallback_key` is used, which mentions the `$organisation`.
#[must_use]
pub fn contact_message(lang: Lang, realm: &Realm, organisation: &str, key: &str, fallback_key: &str) -> Safe<String> {
    match (mailto_url(realm), realm.support_url.as_str()) {
        (Some(href), _) => message_with_link(lang, key, "contact", &href, &realm.support_mail),
        (None, "") => message_with_text(lang, fallback_key, "organisation", organisation),
        (None, href) => message_with_link(lang, key, "contact", href, &lang.text("common-support")),
    }
}
