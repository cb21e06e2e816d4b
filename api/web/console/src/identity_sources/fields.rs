//! Converts an identity source's settings to form inputs and back.

use std::collections::BTreeMap;

use woad_http::Form;
use woad_identity_sources::source_setting::{self, SETTINGS, SettingType, SourceKind, SourceSetting};
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};
use woad_ui::picker::PickerKind;
use zeroize::Zeroizing;

/// The message keys for the labels of settings and their choices. Each ends with the name of the setting or choice.
pub(super) const LABEL_KEYS: &[&str] = &[
    "source-set-name",
    "source-set-enabled",
    "source-set-servers",
    "source-set-bind-dn",
    "source-set-bind-password",
    "source-set-base",
    "source-set-filter",
    "source-set-login-attributes",
    "source-set-group-base",
    "source-set-group-filter",
    "source-set-group-member",
    "source-set-group-name",
    "source-set-group-id-from",
    "source-set-ignored-locks",
    "source-set-nesting",
    "source-set-active-directory",
    "source-set-page-size",
    "source-set-sync-every",
    "source-set-changes-every",
    "source-set-changed-attribute",
    "source-set-issuer",
    "source-set-tenants",
    "source-set-client-id",
    "source-set-client-secret",
    "source-set-client-auth",
    "source-set-private-key",
    "source-set-key-id",
    "source-set-team-id",
    "source-set-trust-anchors",
    "source-set-trust-marks",
    "source-set-scopes",
    "source-set-algorithms",
    "source-set-callback",
    "source-set-idp-hint",
    "source-set-form-post",
    "source-set-authorization-url",
    "source-set-token-url",
    "source-set-userinfo-url",
    "source-set-keys-url",
    "source-set-provider-logout",
    "source-set-auth-time-absent",
    "source-set-github-emails",
    "source-set-userinfo",
    "source-set-button",
    "source-set-newcomers",
    "source-set-local-passwords",
    "source-set-second-factor",
    "source-set-introspection",
    "source-set-vouches-for",
    "source-set-scim",
    "source-set-endpoint",
    "source-set-endpoint-user",
    "source-set-endpoint-password",
    "source-set-endpoint-identity",
    "source-set-certificate",
    "source-set-secret-ends",
    "source-set-max-age",
    "source-set-keep-for",
    "source-set-id-from",
    "source-set-user-name-from",
    "source-set-profile",
    "source-set-attributes",
    "source-set-trust-addresses",
    "source-set-require",
    "source-set-require-message",
    "source-set-groups-from",
    "source-set-groups-absent",
    "source-set-group-parent",
    "source-set-groups-include",
    "source-set-groups-exclude",
    "source-set-group-map",
    "source-set-strict-names",
    "source-set-default-groups",
    "source-set-equal-names",
    "source-set-equal-addresses",
    "source-set-move-from",
    "source-set-metadata",
    "source-set-metadata-urls",
    "source-set-mdq-url",
    "source-set-metadata-certificates",
    "source-set-federation",
    "source-set-institutes",
    "source-set-categories",
    "source-set-entity-id",
    "source-set-saml-key",
    "source-set-check-metadata-dates",
    "source-set-publish-encryption-key",
    "source-set-unsigned-cbc-idps",
    "source-set-name-id",
    "source-set-authn-contexts",
    "source-set-single-logout",
    "source-set-assurance-from",
    "source-set-home-organization-from",
    "source-set-registrars",
    "source-set-blocked-idps",
    "source-set-idp-rules",
    "source-set-discovery-url",
    "source-set-own-categories",
    "source-set-required-attributes",
    "source-set-request-binding",
    "source-set-email-domains",
    "source-choice-any",
    "source-choice-own",
    "source-choice-create",
    "source-choice-register",
    "source-choice-refuse",
    "source-choice-none",
    "source-choice-keep",
    "source-choice-unknown",
    "source-choice-now",
    "source-choice-suffix",
    "source-choice-omit",
    "source-choice-share",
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

fn is_multiline(setting: &SourceSetting) -> bool {
    matches!(setting.value_type, SettingType::Lines | SettingType::Pem | SettingType::Xml)
        || [source_setting::PRIVATE_KEY, source_setting::SAML_KEY, source_setting::ENDPOINT_IDENTITY].contains(&setting)
}

/// Returns the name of a setting's form field. The page that preserves a submitted form omits fields with `secret` in
/// their name.
pub(super) fn field_name(setting: &SourceSetting) -> String {
    let lines = if is_multiline(setting) { "lines-" } else { "" };
    let secret = if setting.value_type == SettingType::Secret { "secret-" } else { "" };
    format!("{lines}{secret}{}", setting.name)
}

/// Returns the message key for the collapsed section that contains a setting.
pub(super) fn section_key(setting: &SourceSetting) -> &'static str {
    let is_user_setting =
        SETTINGS.iter().skip_while(|other| **other != source_setting::ID_FROM).any(|other| *other == setting);
    if setting.name.contains("group") || [source_setting::NESTING, source_setting::STRICT_NAMES].contains(&setting) {
        "source-its-groups"
    } else if is_user_setting || [source_setting::JIT, source_setting::LOCAL_PASSWORDS].contains(&setting) {
        "source-its-users"
    } else {
        "source-advanced"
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
        let id = field_name(setting);
        let label = setting_text(lang, "source-set-", setting.name);
        let line = FormInput {
            required: false,
            max_length: if setting.value_type == SettingType::Xml { 131_072 } else { 32_768 },
            ..FormInput::single_line(&id, label, "off")
        };
        let input_kind = match setting.value_type {
            _ if is_multiline(setting) => InputKind::TextArea,
            SettingType::Switch => InputKind::Checkbox,
            SettingType::Choice(choices) => InputKind::Select(
                choices
                    .iter()
                    .map(|choice| InputChoice::new(*choice, setting_text(lang, "source-choice-", choice)))
                    .collect(),
            ),
            SettingType::Date => InputKind::Date,
            SettingType::Number(..) => InputKind::SingleLine("numeric"),
            // Use the URL input mode, so that machine-readable names are not autocorrected.
            _ if ![source_setting::NAME, source_setting::REQUIRE_MESSAGE].contains(&setting) => {
                InputKind::SingleLine("url")
            }
            _ => InputKind::SingleLine("text"),
        };
        if setting.value_type == SettingType::Secret {
            let hint = if form.has(&id) {
                lang.text("subscriptions-secret-again")
            } else if self.secrets.iter().any(|name| name == setting.name) {
                lang.text("source-secret-set")
            } else {
                String::new()
            };
            return FormInput { kind: input_kind, hint, autocomplete: "new-password", ..line };
        }
        let hint = super::hints::build_hint(lang, setting);
        let input =
            FormInput { kind: input_kind, hint, value: self.value(setting).to_owned(), ..line }.with_submitted(form);
        let is_group = [source_setting::GROUP_PARENT, source_setting::DEFAULT_GROUPS].contains(&setting);
        if is_group { input.into_picker(PickerKind::Group) } else { input }
    }

    /// Returns the settings that the form changes. A secret that is left empty keeps its value.
    pub(super) fn changes(&self, form: &Form) -> BTreeMap<String, Option<Zeroizing<String>>> {
        let detect_change = |setting: &SourceSetting| {
            let submitted = Zeroizing::new(form.get(&field_name(setting)).unwrap_or_default().replace("\r\n", "\n"));
            let is_off = setting.value_type == SettingType::Switch && submitted.is_empty();
            (*submitted != self.value(setting))
                .then(|| (setting.name.to_owned(), Some(if is_off { "false".to_owned().into() } else { submitted })))
        };
        self.settings().filter_map(detect_change).collect()
    }
}
