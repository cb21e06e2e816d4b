//! Converts an identity source's settings to form inputs and back.

use std::collections::BTreeMap;

use woad_http::Form;
use woad_identity_sources::setting::{self, SETTINGS, SettingType, SourceKind, SourceSetting};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use zeroize::Zeroizing;

/// The message keys for the labels of settings and their choices.
const LABEL_KEYS: &[&str] = &[
    "idm-set-name",
    "idm-set-enabled",
    "idm-set-servers",
    "idm-set-bind-dn",
    "idm-set-bind-password",
    "idm-set-base",
    "idm-set-filter",
    "idm-set-login-attributes",
    "idm-set-group-base",
    "idm-set-group-filter",
    "idm-set-group-member",
    "idm-set-group-name",
    "idm-set-nesting",
    "idm-set-active-directory",
    "idm-set-page-size",
    "idm-set-sync-every",
    "idm-set-changes-every",
    "idm-set-changed-attribute",
    "idm-set-issuer",
    "idm-set-tenants",
    "idm-set-client-id",
    "idm-set-client-secret",
    "idm-set-client-auth",
    "idm-set-private-key",
    "idm-set-key-id",
    "idm-set-team-id",
    "idm-set-trust-anchors",
    "idm-set-trust-marks",
    "idm-set-scopes",
    "idm-set-algorithms",
    "idm-set-callback",
    "idm-set-form-post",
    "idm-set-authorization-url",
    "idm-set-token-url",
    "idm-set-userinfo-url",
    "idm-set-keys-url",
    "idm-set-button",
    "idm-set-newcomers",
    "idm-set-local-passwords",
    "idm-set-second-factor",
    "idm-set-introspection",
    "idm-set-vouches-for",
    "idm-set-scim",
    "idm-set-endpoint",
    "idm-set-endpoint-user",
    "idm-set-endpoint-password",
    "idm-set-endpoint-identity",
    "idm-set-certificate",
    "idm-set-secret-ends",
    "idm-set-max-age",
    "idm-set-keep-for",
    "idm-set-id-from",
    "idm-set-user-name-from",
    "idm-set-profile",
    "idm-set-attributes",
    "idm-set-trust-addresses",
    "idm-set-require",
    "idm-set-require-message",
    "idm-set-groups-from",
    "idm-set-groups-absent",
    "idm-set-group-parent",
    "idm-set-groups-include",
    "idm-set-groups-exclude",
    "idm-set-group-map",
    "idm-set-strict-names",
    "idm-set-default-groups",
    "idm-set-equal-names",
    "idm-set-equal-addresses",
    "idm-set-move-from",
    "idm-set-metadata",
    "idm-set-metadata-urls",
    "idm-set-mdq-url",
    "idm-set-metadata-certificates",
    "idm-set-federation",
    "idm-set-institutes",
    "idm-set-categories",
    "idm-set-entity-id",
    "idm-set-saml-key",
    "idm-set-name-id",
    "idm-set-authn-contexts",
    "idm-set-single-logout",
    "idm-set-assurance-from",
    "idm-choice-any",
    "idm-choice-own",
    "idm-choice-create",
    "idm-choice-register",
    "idm-choice-refuse",
    "idm-choice-none",
    "idm-choice-keep",
    "idm-choice-suffix",
    "idm-choice-omit",
    "idm-choice-share",
];

/// The settings with which a form starts.
pub(super) struct InitialSettings {
    pub(super) kind: SourceKind,
    /// The values that are not secret. A missing setting has its default.
    pub(super) values: BTreeMap<&'static str, String>,
    /// The names of the secrets that are set.
    pub(super) secrets: Vec<String>,
}

/// Returns the label of a setting or a choice. Protocol terms are not translated.
pub(super) fn setting_text(lang: Lang, prefix: &str, name: &str) -> String {
    let key = format!("{prefix}{}", name.replace('_', "-"));
    if LABEL_KEYS.contains(&key.as_str()) { lang.text(&key) } else { name.to_owned() }
}

fn is_multiline(item: &SourceSetting) -> bool {
    matches!(item.value_type, SettingType::Lines | SettingType::Pem | SettingType::Xml)
        || [setting::PRIVATE_KEY, setting::SAML_KEY, setting::ENDPOINT_IDENTITY].contains(&item)
}

/// Returns the name of a setting's form field. The page that preserves a submitted form omits fields with `secret` in
/// their name.
pub(super) fn field_name(setting: &SourceSetting) -> String {
    let (lines, secret) = (
        if is_multiline(setting) { "lines-" } else { "" },
        if setting.value_type == SettingType::Secret { "secret-" } else { "" },
    );
    format!("{lines}{secret}{}", setting.name)
}

/// Returns the message key for the collapsed section that contains a setting.
pub(super) fn section_key(item: &SourceSetting) -> &'static str {
    let is_user_setting = SETTINGS.iter().skip_while(|other| **other != setting::ID_FROM).any(|other| *other == item);
    if item.name.contains("group") || [setting::NESTING, setting::STRICT_NAMES].contains(&item) {
        "idm-its-groups"
    } else if is_user_setting || [setting::NEWCOMERS, setting::LOCAL_PASSWORDS].contains(&item) {
        "idm-its-people"
    } else {
        "idm-connection"
    }
}

impl InitialSettings {
    /// Returns the settings that apply to this kind of source.
    pub(super) fn settings(&self) -> impl Iterator<Item = &'static SourceSetting> {
        SETTINGS.iter().copied().filter(|setting| setting.kinds.contains(&self.kind))
    }

    /// Returns a setting's form value. An unchecked checkbox is empty.
    fn value(&self, setting: &SourceSetting) -> &str {
        let value = self.values.get(setting.name).map_or(setting.default, String::as_str);
        if setting.value_type == SettingType::Switch && value != "true" { "" } else { value }
    }

    /// Builds a setting's input, with the submitted value if there is one. Secrets are never written into a page.
    pub(super) fn input(&self, lang: Lang, setting: &SourceSetting, form: &Form) -> FormInput {
        let (id, label) = (field_name(setting), setting_text(lang, "idm-set-", setting.name));
        let line = FormInput {
            required: false,
            max: if setting.value_type == SettingType::Xml { 131_072 } else { 32_768 },
            ..FormInput::single_line(&id, label, "off")
        };
        let typed = match setting.value_type {
            _ if is_multiline(setting) => InputKind::TextArea,
            SettingType::Switch => InputKind::Checkbox,
            SettingType::Choice(all) => InputKind::Select(
                all.iter().map(|item| InputChoice::new(*item, setting_text(lang, "idm-choice-", item))).collect(),
            ),
            SettingType::Number(..) => InputKind::SingleLine("numeric"),
            // Use the URL input mode, so that machine-readable names are not autocorrected.
            _ if ![setting::NAME, setting::REQUIRE_MESSAGE].contains(&setting) => InputKind::SingleLine("url"),
            _ => InputKind::SingleLine("text"),
        };
        if setting.value_type == SettingType::Secret {
            let hint = if self.secrets.iter().any(|name| name == setting.name) {
                lang.text("idm-secret-set")
            } else {
                String::new()
            };
            return FormInput { typed, hint, complete: "new-password", ..line };
        }
        let hint = match setting.name {
            "servers" => "ldaps://dc1.example.org ldaps://dc2.example.org",
            "bind_dn" => "cn=woad,ou=services,dc=example,dc=org",
            "base" => "dc=example,dc=org",
            "require" => r#"and(has(email), matches(hd, "example.org"))"#,
            _ => "",
        };
        let hint = if hint.is_empty() { String::new() } else { lang.with("idm-example", "text", hint) };
        FormInput { typed, hint, value: self.value(setting).to_owned(), ..line }.with_submitted(form)
    }

    /// Returns the settings that the form changes. A secret that is left empty keeps its value.
    pub(super) fn changes(&self, form: &Form) -> BTreeMap<String, Option<Zeroizing<String>>> {
        let changed = |setting: &SourceSetting| {
            let submitted = Zeroizing::new(form.get(&field_name(setting)).unwrap_or_default().replace("\r\n", "\n"));
            let is_off = setting.value_type == SettingType::Switch && submitted.is_empty();
            (*submitted != self.value(setting))
                .then(|| (setting.name.to_owned(), Some(if is_off { "false".to_owned().into() } else { submitted })))
        };
        self.settings().filter_map(changed).collect()
    }
}
