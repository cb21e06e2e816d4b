//! The inputs of the client form, and their conversion to client fields.

use serde_json::{Map, Value};
use woad_admin_api::client::ClientTemplate;
use woad_http::Form;
use woad_identity::clients::client::{AuthMethod, Client, GrantType};
use woad_identity::text::trim;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::urls::parse_urls;

/// The form field with the client's name.
pub(crate) const NAME: &str = "name";
/// The form field with the client's kind.
const KIND: &str = "kind";
/// The form field with the redirect URIs.
pub(crate) const REDIRECT_URIS: &str = "lines-back";
/// The form field with the client's scopes.
pub(crate) const SCOPE: &str = "scope";
/// The form field with the client's home page.
pub(crate) const HOME_PAGE: &str = "home";
/// The form field with the client's contacts.
pub(crate) const CONTACTS: &str = "lines-contacts";
/// The form field, and the client's field, with the required PKCE method.
pub(crate) const PKCE: &str = "code_challenge_method";
/// The values of that field, each with the message key of its label.
pub(crate) const PKCE_CHOICES: [(&str, &str); 2] = [("S256", "clients-pkce-required"), ("", "clients-pkce-optional")];

/// The maximum length of a multi-line field: enough for 100 URLs of moderate length.
const MAX_MULTILINE_LENGTH: usize = 8 * 1024;
/// The maximum length of a page URL.
const MAX_URL_LENGTH: usize = 2048;

/// The client kinds: form value, template with the defaults, and the message keys of label and hint.
const KINDS: [(&str, ClientTemplate, &str, &str); 4] = [
    ("web", ClientTemplate::Web, "client-form-web", "client-form-web-hint"),
    ("browser", ClientTemplate::Browser, "client-form-browser", "client-form-browser-hint"),
    ("desktop", ClientTemplate::Desktop, "client-form-desktop", "client-form-desktop-hint"),
    ("service", ClientTemplate::Service, "client-form-service", "client-form-service-hint"),
];

/// The inputs for `templates/client_form.html`.
pub(crate) struct ClientFormInputs {
    /// The inputs that are always shown.
    pub(crate) primary_inputs: Vec<FormInput>,
    /// The collapsed inputs, which have defaults.
    pub(crate) collapsed_inputs: Vec<FormInput>,
    /// The summary of the collapsed inputs.
    pub(crate) hint: String,
}

impl ClientFormInputs {
    /// Builds the inputs for a new client, with any submitted values.
    pub(crate) fn new(lang: Lang, form: &Form) -> Self {
        let to_choice = |(value, _, label_key, hint_key): (&str, ClientTemplate, &str, &str)| InputChoice {
            value: value.to_owned(),
            text: lang.text(label_key),
            hint: lang.text(hint_key),
        };
        let kind = FormInput {
            kind: InputKind::Radio(KINDS.into_iter().map(to_choice).collect()),
            value: "web".to_owned(),
            ..FormInput::single_line(KIND, lang.text("client-form-kind"), "off")
        };
        let [name, addresses, advanced_inputs @ ..] = Self::build_all(lang, &Client::default());
        let to_new_input = |input: FormInput| FormInput { original_value: None, ..input }.with_submitted(form);
        let hint = lang.text("client-form-more");
        Self {
            primary_inputs: [name, kind, addresses].map(to_new_input).into(),
            collapsed_inputs: advanced_inputs
                .into_iter()
                .chain([build_pkce_input(lang, "S256")])
                .map(to_new_input)
                .collect(),
            hint,
        }
    }

    /// Builds the inputs for an existing client, with any submitted values.
    pub(crate) fn for_client(lang: Lang, client: &Client, form: &Form) -> Self {
        let [name, addresses, advanced_inputs @ ..] = Self::build_all(lang, client);
        // A service has no redirect URIs.
        let uses_code_flow = client.allows_grant(GrantType::AuthorizationCode);
        let addresses =
            uses_code_flow.then_some(FormInput { required: client.forward_auth_origins.is_empty(), ..addresses });
        let is_pkce_locked = !client.dynamically_registered || client.locked_fields.iter().any(|field| field == PKCE);
        let is_confidential = client.auth_method().is_ok_and(|method| method != AuthMethod::None);
        let pkce =
            (uses_code_flow && is_confidential && !is_pkce_locked).then(|| build_pkce_input(lang, pkce_value(client)));
        let first = std::iter::once(name).chain(addresses);
        Self {
            primary_inputs: first.map(|input| input.with_submitted(form)).collect(),
            collapsed_inputs: advanced_inputs.into_iter().chain(pkce).map(|input| input.with_submitted(form)).collect(),
            hint: lang.text("client-form-more-known"),
        }
    }

    fn build_all(lang: Lang, client: &Client) -> [FormInput; 5] {
        let multiline = |max| (InputKind::TextArea, max);
        let single_line = |mode, max| (InputKind::SingleLine(mode), max);
        let build_input = |id: &str, label_key: &str, hint_key: &str, (kind, max_length), value: &str| FormInput {
            kind,
            max_length,
            hint: lang.text(hint_key),
            ..FormInput::from_stored(id, lang.text(label_key), value)
        };
        let name = build_input(
            NAME,
            "client-form-name",
            "client-form-name-hint",
            single_line("text", 256),
            &client.client_name,
        );
        let redirect_uris = client.redirect_uris.join("\n");
        let contacts = client.contacts.join("\n");
        [
            FormInput { required: true, ..name },
            build_input(
                REDIRECT_URIS,
                "client-form-addresses",
                "client-form-addresses-hint",
                multiline(MAX_MULTILINE_LENGTH),
                &redirect_uris,
            ),
            build_input(
                SCOPE,
                "client-form-scope",
                "client-form-scope-hint",
                single_line("url", MAX_MULTILINE_LENGTH),
                &client.scope,
            ),
            build_input(
                HOME_PAGE,
                "client-form-home",
                "client-form-home-hint",
                single_line("url", MAX_URL_LENGTH),
                &client.client_uri,
            ),
            build_input(
                CONTACTS,
                "client-form-contacts",
                "client-form-contacts-hint",
                multiline(MAX_MULTILINE_LENGTH),
                &contacts,
            ),
        ]
    }
}

/// Returns the value of the [`PKCE`] field for a client.
pub(crate) fn pkce_value(client: &Client) -> &'static str {
    if client.requires_pkce() { "S256" } else { "" }
}

fn build_pkce_input(lang: Lang, value: &str) -> FormInput {
    FormInput {
        kind: InputKind::Select(PKCE_CHOICES.map(|(value, key)| InputChoice::new(value, lang.text(key))).into()),
        hint: lang.text("clients-pkce-hint"),
        ..FormInput::from_stored(PKCE, lang.text("clients-pkce"), value)
    }
}

/// Returns the non-empty lines of a text, trimmed.
pub(crate) fn non_empty_lines(text: &str) -> Vec<String> {
    text.lines().map(trim).filter(|line| !line.is_empty()).map(str::to_owned).collect()
}

/// Parses the fields of a new client from the form, keyed by their names in the client record.
pub(crate) fn parse_client_fields(form: &Form) -> Map<String, Value> {
    let field_value = |name: &str| trim(form.get(name).unwrap_or_default()).to_owned();
    let kind = KINDS
        .into_iter()
        .find(|(value, ..)| *value == field_value(KIND))
        .map_or(ClientTemplate::Web, |(_, kind, ..)| kind);
    let mut fields = kind.default_fields();
    fields.insert("client_name".to_owned(), field_value(NAME).into());
    if kind == ClientTemplate::Web {
        fields.insert(PKCE.to_owned(), field_value(PKCE).into());
    }
    for (name, text) in [("scope", field_value(SCOPE)), ("client_uri", parse_urls(&field_value(HOME_PAGE)).join(" "))] {
        if !text.is_empty() {
            fields.insert(name.to_owned(), text.into());
        }
    }
    // A service has no redirect URIs. The field is hidden, but may still hold text typed earlier.
    let redirect_uris =
        if kind == ClientTemplate::Service { Vec::new() } else { parse_urls(&field_value(REDIRECT_URIS)) };
    for (name, values) in [("redirect_uris", redirect_uris), ("contacts", non_empty_lines(&field_value(CONTACTS)))] {
        if !values.is_empty() {
            fields.insert(name.to_owned(), values.into());
        }
    }
    fields
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn client_kind_determines_defaults() {
        let parse = |form: &str| parse_client_fields(&Form::parse(form.as_bytes()).unwrap());
        let web = parse("name=+Sky+&kind=web&lines-back=https://a.example/cb%0D%0A%0D%0Ahttps://b.example/");
        assert_eq!(web["client_name"], "Sky");
        assert_eq!(web["token_endpoint_auth_method"], "client_secret_basic");
        assert_eq!(web["redirect_uris"], serde_json::json!(["https://a.example/cb", "https://b.example/"]));
        assert_eq!(parse("name=x&kind=desktop")["redirect_uris"][0], "http://127.0.0.1/callback");
        assert_eq!(parse("name=x&kind=desktop&scope=openid")["scope"], "openid");
        assert!(!parse("name=x&kind=service&lines-back=https://a.example/").contains_key("redirect_uris"));
    }
}
