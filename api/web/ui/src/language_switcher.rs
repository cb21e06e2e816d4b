//! The language switcher in the footer: links to the same page with a parameter such as `lang=de`, which store the
//! choice in a cookie.

use std::time::Duration;

use axum::response::Response;
use http::header::SET_COOKIE;
use http::{Method, Uri};
use raft_store_core::DAY_SECS;
use url::form_urlencoded::Serializer;
use woad_http::cookie;
use woad_http::page::PageCall;

use crate::i18n::Lang;
use crate::{locale, page};

/// The query parameter that a language link adds to the URL.
const LANGUAGE_PARAMETER: &str = "lang";
/// How long the chosen language is remembered.
const COOKIE_LIFETIME: Duration = Duration::from_secs(365 * DAY_SECS);

/// A language link in the footer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LanguageLink {
    /// The language.
    pub lang: Lang,
    /// The URL of this page in that language, or `None` if it is the current language.
    pub href: Option<String>,
}

/// Handles a language link by storing the choice in a cookie and redirecting to the same URL without the parameter. The
/// language then persists across pages, and the URL can be shared without it.
pub fn handle_switch(call: &PageCall) -> Option<Response> {
    let lang = locale::parse_language_range(call.query.get(LANGUAGE_PARAMETER)?)?;
    let mut response = page::see_other(&strip_language_parameter(&call.parts.uri));
    if let Some(cookie) = cookie::LANGUAGE.set(lang.tag(), Some(COOKIE_LIFETIME)) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    Some(response)
}

/// Returns the language links for the page that responds to this request.
pub fn list_links(call: &PageCall, current: Lang) -> Vec<LanguageLink> {
    let url = reopen_url(call);
    let separator = if url.contains('?') { '&' } else { '?' };
    let language_link = |lang: Lang| {
        let href = (lang != current).then(|| format!("{url}{separator}{LANGUAGE_PARAMETER}={}", lang.tag()));
        LanguageLink { lang, href }
    };
    Lang::ALL.into_iter().map(language_link).collect()
}

/// Returns the URL at which the page can be opened again. For a response to a form, this is based on the URL that the
/// form was submitted to.
pub fn reopen_url(call: &PageCall) -> String {
    let uri = &call.parts.uri;
    if call.parts.method != Method::POST {
        return strip_language_parameter(uri);
    }
    let path = uri.path();
    if let Some(rest) = path.strip_prefix("/account/applications") {
        // Confirmation pages cannot be opened directly.
        let page = ["/withdraw", "/secret", "/delete"].iter().find_map(|step| rest.strip_suffix(step));
        return format!("/account/applications{}", page.unwrap_or(rest));
    }
    if let Some(form) = path.strip_prefix("/account/") {
        match form {
            "certificate" | "deletion" | "email" | "groups" | "profile" | "ssh-keys" => {}
            _ => return account_page_of(form).to_owned(),
        }
    }
    if let Some(page) = console_page_of(path) {
        return page;
    }
    if path == "/login/factor/mail" {
        return "/login/factor/new".to_owned();
    }
    if path.starts_with("/device/") {
        return device_page_url(call.form.get("user_code").unwrap_or_default());
    }
    let preserved = ["from", "continue"].into_iter().filter_map(|name| Some((name, call.form.get(name)?)));
    match Serializer::new(String::new()).extend_pairs(preserved).finish().as_str() {
        "" => path.to_owned(),
        query => format!("{path}?{query}"),
    }
}

/// Returns the page that shows the form with this path below `/account/`.
fn account_page_of(form: &str) -> &'static str {
    match form.split('/').next().unwrap_or_default() {
        "password" | "sessions" | "factors" | "recovery-codes" | "logins" => "/account/security",
        "certificates" | "ssh-keys" => "/account/certificates",
        "devices" => "/account/devices",
        "tokens" => "/account/tokens",
        _ => "/account",
    }
}

/// Returns the console page that shows the form with this path, if the path itself cannot be opened.
fn console_page_of(path: &str) -> Option<String> {
    match path.split('/').collect::<Vec<_>>().as_slice() {
        ["", "applications", id, "secret"] => Some(format!("/applications/{id}/credentials")),
        ["", "applications", id, "delete" | "end-tokens" | "logo" | "owners" | "status"] => {
            Some(format!("/applications/{id}/settings"))
        }
        ["", "groups", id, "delete"] => Some(format!("/groups/{id}")),
        ["", "settings", "logo"] => Some("/settings/name".to_owned()),
        _ => None,
    }
}

/// Returns the URL of the page that checks a device's user code.
#[must_use]
pub fn device_page_url(user_code: &str) -> String {
    if user_code.is_empty() {
        return "/device".to_owned();
    }
    format!("/device?{}", Serializer::new(String::new()).append_pair("user_code", user_code).finish())
}

fn strip_language_parameter(uri: &Uri) -> String {
    let is_other_parameter = |pair: &&str| pair.split('=').next() != Some(LANGUAGE_PARAMETER);
    let preserved: Vec<&str> = uri.query().unwrap_or_default().split('&').filter(is_other_parameter).collect();
    match preserved.join("&").as_str() {
        "" => uri.path().to_owned(),
        query => format!("{}?{query}", uri.path()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_language_parameter_is_stripped() {
        for (uri, expected) in [
            ("/login", "/login"),
            ("/login?lang=de", "/login"),
            ("/login?continue=a%26b&lang=de&done=x", "/login?continue=a%26b&done=x"),
            ("/login?language=x", "/login?language=x"),
        ] {
            assert_eq!(strip_language_parameter(&uri.parse().unwrap()), expected);
        }
    }
}
