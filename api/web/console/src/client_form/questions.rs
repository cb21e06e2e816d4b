//! The inputs of the client form, and their conversion to client fields.

use serde_json::{Map, Value};
use woad_admin_api::client::Template;
use woad_http::Form;
use woad_identity::client::{Client, GrantType};
use woad_identity::text::trimmed;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

use super::addresses::addresses;

/// The form field with the client's name.
pub(crate) const NAME: &str = "name";
/// The form field with the client's kind.
const KIND: &str = "kind";
/// The form field with the redirect URIs.
pub(crate) const ADDRESSES: &str = "lines-back";
/// The form field with the client's scopes.
pub(crate) const SCOPE: &str = "scope";
/// The form field with the client's home page.
pub(crate) const HOME: &str = "home";
/// The form field with the client's contacts.
pub(crate) const CONTACTS: &str = "lines-contacts";

/// The maximum length of a multi-line field: enough for 100 URLs of moderate length.
const MAX_LINES: usize = 8 * 1024;
/// The maximum length of a page URL.
const MAX_ADDRESS: usize = 2048;

/// The client kinds: form value, template with the defaults, and the message keys of label and hint.
const KINDS: [(&str, Template, &str, &str); 4] = [
    ("web", Template::Web, "client-form-web", "client-form-web-hint"),
    ("browser", Template::Browser, "client-form-browser", "client-form-browser-hint"),
    ("desktop", Template::Desktop, "client-form-desktop", "client-form-desktop-hint"),
    ("service", Template::Service, "client-form-service", "client-form-service-hint"),
];

/// The inputs for `templates/client_form.html`.
pub(crate) struct Questions {
    /// The inputs that are always shown.
    pub(crate) first: Vec<Input>,
    /// The collapsed inputs, which have defaults.
    pub(crate) more: Vec<Input>,
    /// The summary of the collapsed inputs.
    pub(crate) hint: String,
}

impl Questions {
    /// Builds the inputs for a new client, with any submitted values.
    pub(crate) fn new(lang: Lang, form: &Form) -> Self {
        let choice = |(value, _, words, hint): (&str, Template, &str, &str)| Choice {
            value: value.to_owned(),
            words: lang.text(words),
            hint: lang.text(hint),
        };
        let kind = Input {
            typed: Typed::Radio(KINDS.into_iter().map(choice).collect()),
            value: "web".to_owned(),
            ..Input::line(KIND, lang.text("client-form-kind"), "off")
        };
        let [name, addresses, more @ ..] = Self::all(lang, &Client::default());
        let new = |input: Input| Input { was: None, ..input }.typed_in(form);
        let hint = lang.text("client-form-more");
        Self { first: [name, kind, addresses].map(new).into(), more: more.map(new).into(), hint }
    }

    /// Builds the inputs for an existing client, with any submitted values.
    pub(crate) fn of(lang: Lang, client: &Client, form: &Form) -> Self {
        let [name, addresses, more @ ..] = Self::all(lang, client);
        // A service has no redirect URIs.
        let signs_in = client.may_use(GrantType::AuthorizationCode);
        let addresses = signs_in.then_some(Input { required: true, ..addresses });
        let first = std::iter::once(name).chain(addresses);
        Self {
            first: first.map(|input| input.typed_in(form)).collect(),
            more: more.map(|input| input.typed_in(form)).into(),
            hint: lang.text("client-form-more-known"),
        }
    }

    fn all(lang: Lang, client: &Client) -> [Input; 5] {
        let several = |max| (Typed::Lines, max);
        let one = |mode, max| (Typed::Line(mode), max);
        let input = |id: &str, label: &str, hint: &str, (typed, max), value: &str| Input {
            typed,
            max,
            hint: lang.text(hint),
            ..Input::stored(id, lang.text(label), value)
        };
        let name = input(NAME, "client-form-name", "client-form-name-hint", one("text", 256), &client.client_name);
        let back = client.redirect_uris.join("\n");
        let contacts = client.contacts.join("\n");
        [
            Input { required: true, ..name },
            input(ADDRESSES, "client-form-addresses", "client-form-addresses-hint", several(MAX_LINES), &back),
            input(SCOPE, "client-form-scope", "client-form-scope-hint", one("url", MAX_LINES), &client.scope),
            input(HOME, "client-form-home", "client-form-home-hint", one("url", MAX_ADDRESS), &client.client_uri),
            input(CONTACTS, "client-form-contacts", "client-form-contacts-hint", several(MAX_LINES), &contacts),
        ]
    }
}

/// Returns the non-empty lines of a text, trimmed.
pub(crate) fn lines(text: &str) -> Vec<String> {
    text.lines().map(trimmed).filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Parses the fields of a new client from the form, keyed by their names in the client record.
pub(crate) fn fields(form: &Form) -> Map<String, Value> {
    let said = |name: &str| trimmed(form.get(name).unwrap_or_default()).to_owned();
    let kind = KINDS.into_iter().find(|(value, ..)| *value == said(KIND)).map_or(Template::Web, |(_, kind, ..)| kind);
    let mut fields = kind.fields();
    fields.insert("client_name".to_owned(), said(NAME).into());
    for (name, text) in [("scope", said(SCOPE)), ("client_uri", addresses(&said(HOME)).join(" "))] {
        if !text.is_empty() {
            fields.insert(name.to_owned(), text.into());
        }
    }
    // A service has no redirect URIs. The field is hidden, but may still hold text typed earlier.
    let back = if kind == Template::Service { Vec::new() } else { addresses(&said(ADDRESSES)) };
    for (name, all) in [("redirect_uris", back), ("contacts", lines(&said(CONTACTS)))] {
        if !all.is_empty() {
            fields.insert(name.to_owned(), all.into());
        }
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_an_application_is_decides_the_rest() {
        let of = |form: &str| fields(&Form::parse(form.as_bytes()).unwrap());
        let web = of("name=+Sky+&kind=web&lines-back=https://a.example/cb%0D%0A%0D%0Ahttps://b.example/");
        assert_eq!(web["client_name"], "Sky");
        assert_eq!(web["token_endpoint_auth_method"], "client_secret_basic");
        assert_eq!(web["redirect_uris"], serde_json::json!(["https://a.example/cb", "https://b.example/"]));
        assert_eq!(of("name=x&kind=desktop")["redirect_uris"][0], "http://127.0.0.1/callback");
        assert_eq!(of("name=x&kind=desktop&scope=openid")["scope"], "openid");
        assert!(!of("name=x&kind=service&lines-back=https://a.example/").contains_key("redirect_uris"));
    }
}
