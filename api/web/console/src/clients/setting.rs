//! A client setting: how it is displayed, and how its submitted value is stored.

use serde_json::{Map, Value, json};
use woad_identity::clients::client::{Client, GrantType};
use woad_identity::text::trim;
use woad_identity::tokens::token::JwtProfile;
use woad_ui::i18n::Lang;
use woad_ui::input::{FormInput, InputChoice, InputKind};

use super::claim_scopes::scopes_for_profile;
use super::duration::{format_duration, parse_duration};
use crate::client_form::{non_empty_lines, parse_urls};
use crate::scope_input::split_scopes;

/// A client's fields, by their INDIGO IAM names.
pub(super) type ClientJson = Map<String, Value>;

/// The part of a client that a setting changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SettingTarget {
    /// A field of the record, by its INDIGO IAM name.
    Field(&'static str),
    /// Whether the client may request this scope.
    Scope(&'static str),
    /// The scopes that have no checkbox of their own.
    OtherScopes,
    /// Whether the client may use this grant type.
    Grant(GrantType),
}

/// The kind of input used to enter a value.
#[derive(Clone, Copy, Debug)]
pub(super) enum SettingInputKind {
    /// A single line, with its input mode.
    Line(&'static str),
    Lines,
    /// A single multi-line text.
    Document,
    Urls,
    /// URLs without a path.
    Origins,
    Checkbox,
    Duration,
    Number,
    /// One of these values, each with the message key for its label.
    Select(&'static [(&'static str, &'static str)]),
}

/// A client setting and its form input.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClientSetting {
    pub(super) target: SettingTarget,
    pub(super) kind: SettingInputKind,
    pub(super) label: &'static str,
    /// The message key that explains the setting's effect.
    pub(super) hint: &'static str,
    /// Returns whether the setting has any effect on the given client.
    pub(super) applies_to: fn(&Client) -> bool,
}

const MAX_TEXT_LENGTH: usize = 8 * 1024;
/// The scope that lets a client keep its access while the user is away.
const OFFLINE: &str = "offline_access";

use SettingInputKind::{Checkbox, Document, Duration, Line, Lines, Number, Origins, Select, Urls};
use SettingTarget::{Field, OtherScopes, Scope};

/// Returns whether a scope has its own checkbox.
fn has_checkbox(scope: &str, profile: JwtProfile) -> bool {
    scope == OFFLINE || scope == "openid" || scopes_for_profile(profile).iter().any(|(known, _)| *known == scope)
}

/// Removes a trailing slash and the default port. A URL with a path stays as it is, and is rejected later.
fn to_origin(mut url: String) -> String {
    url.truncate(url.trim_end_matches('/').trim_end_matches(":443").len());
    url
}

fn string_items(value: Option<&Value>) -> Vec<&str> {
    value.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).collect()
}

/// Returns the scopes in a client's fields.
fn scopes(fields: &ClientJson) -> Vec<&str> {
    fields.get("scope").and_then(Value::as_str).unwrap_or_default().split_whitespace().collect()
}

fn set_grant_enabled(grant: GrantType, enabled: bool, to: &mut ClientJson, current: &ClientJson) {
    let grant_types = string_items(to.get("grant_types").or_else(|| current.get("grant_types")));
    let mut grant_types: Vec<&str> = grant_types.into_iter().filter(|grant_type| *grant_type != grant.name()).collect();
    if enabled {
        grant_types.push(grant.name());
    }
    let grant_types = json!(grant_types);
    to.insert("grant_types".to_owned(), grant_types);
}

impl ClientSetting {
    /// Returns the name of the form field.
    pub(super) fn id(&self) -> String {
        match (self.target, self.kind) {
            (Field(name), Lines | Document | Urls | Origins) => format!("lines-{name}"),
            (Field(name), _) => name.to_owned(),
            (Scope(scope), _) => format!("scope-{scope}"),
            (OtherScopes, _) => "lines-scope".to_owned(),
            (SettingTarget::Grant(grant), _) => format!("grant-{}", grant.name()),
        }
    }

    /// Returns whether the field named in a domain error belongs to this setting.
    pub(super) fn matches_field(&self, field: &str) -> bool {
        match self.target {
            Field(name) => name == field,
            OtherScopes => field == "scope",
            SettingTarget::Grant(grant) => field == "grant_types" && grant == GrantType::AuthorizationCode,
            Scope(_) => false,
        }
    }

    /// Returns the message key for a value that cannot be parsed.
    pub(super) const fn parse_error_key(&self) -> &'static str {
        match (self.target, self.kind) {
            (OtherScopes, _) => "policy-ambiguous-scopes",
            (_, Number) => "clients-wrong-number",
            _ => "clients-wrong-span",
        }
    }

    /// Returns the setting's value in a client's fields, formatted for the form.
    pub(super) fn value(&self, fields: &ClientJson, profile: JwtProfile) -> String {
        let checkbox_value = |is_set: bool| if is_set { "true".to_owned() } else { String::new() };
        match self.target {
            Scope(scope) => checkbox_value(scopes(fields).contains(&scope)),
            OtherScopes => {
                let others = scopes(fields).into_iter().filter(|scope| !has_checkbox(scope, profile));
                others.collect::<Vec<_>>().join("\n")
            }
            SettingTarget::Grant(grant) => {
                checkbox_value(string_items(fields.get("grant_types")).contains(&grant.name()))
            }
            Field(name) => match (self.kind, fields.get(name)) {
                (Duration, Some(value)) => {
                    format_duration(value.as_u64().and_then(|value| u32::try_from(value).ok()).unwrap_or_default())
                }
                (_, Some(Value::String(text))) => text.clone(),
                (_, Some(Value::Bool(is_set))) => checkbox_value(*is_set),
                (_, Some(Value::Number(number))) => number.to_string(),
                (_, Some(all @ Value::Array(_))) => string_items(Some(all)).join("\n"),
                _ => String::new(),
            },
        }
    }

    /// Writes the submitted value into `to`, the fields to update. Returns `None` if it cannot be parsed.
    pub(super) fn write(
        &self,
        entered_text: &str,
        to: &mut ClientJson,
        current: &ClientJson,
        profile: JwtProfile,
    ) -> Option<()> {
        let entered_text = trim(entered_text);
        let is_set = !entered_text.is_empty();
        match self.target {
            Scope(_) | OtherScopes => {
                let scope_names = scopes(if to.contains_key("scope") { &*to } else { current });
                let is_retained = |scope: &&str| match self.target {
                    Scope(own_scope) => is_set || *scope != own_scope,
                    _ => has_checkbox(scope, profile),
                };
                let mut scope_names: Vec<&str> = scope_names.into_iter().filter(is_retained).collect();
                match self.target {
                    Scope(own_scope) if is_set && !scope_names.contains(&own_scope) => scope_names.push(own_scope),
                    OtherScopes => scope_names.extend(split_scopes(entered_text, &scopes(current))?),
                    _ => {}
                }
                let scope_names = scope_names.join(" ");
                to.insert("scope".to_owned(), scope_names.into());
                if is_set && self.target == Scope(OFFLINE) {
                    set_grant_enabled(GrantType::RefreshToken, true, to, current);
                }
            }
            SettingTarget::Grant(grant) => set_grant_enabled(grant, is_set, to, current),
            Field(name) => {
                let value = match self.kind {
                    Checkbox => json!(is_set),
                    Urls => json!(parse_urls(entered_text)),
                    Origins => json!(parse_urls(entered_text).into_iter().map(to_origin).collect::<Vec<_>>()),
                    Lines => json!(non_empty_lines(entered_text)),
                    Duration => json!(parse_duration(entered_text)?),
                    Number => json!(if is_set { entered_text.parse::<u32>().ok()? } else { 0 }),
                    Document | Line(_) | Select(_) => json!(entered_text),
                };
                to.insert(name.to_owned(), value);
            }
        }
        Some(())
    }

    /// Builds the form input with the given value.
    pub(super) fn input(&self, lang: Lang, value: &str) -> FormInput {
        let to_choice = |(value, label_key): &(&str, &str)| InputChoice::new(*value, lang.text(label_key));
        let (input_kind, max_length) = match self.kind {
            Line(mode) => (InputKind::SingleLine(mode), 2048),
            Lines | Urls | Origins => (InputKind::TextArea, MAX_TEXT_LENGTH),
            Document => (InputKind::TextArea, 6 * MAX_TEXT_LENGTH),
            Checkbox => (InputKind::Checkbox, 8),
            Duration => (InputKind::SingleLine("text"), 32),
            Number => (InputKind::SingleLine("text"), 10),
            Select(choices) => {
                let mut choices: Vec<InputChoice> = choices.iter().map(to_choice).collect();
                // Preserve a value that can only be set through the API.
                if !choices.iter().any(|choice| choice.value == value) {
                    let label = if value.is_empty() { lang.text("clients-usual") } else { value.to_owned() };
                    choices.push(InputChoice::new(value, label));
                }
                (InputKind::Select(choices), 64)
            }
        };
        let hint = if self.hint.is_empty() { String::new() } else { lang.text(self.hint) };
        let required = self.target == Field("client_name");
        FormInput {
            kind: input_kind,
            max_length,
            hint,
            required,
            ..FormInput::from_stored(&self.id(), lang.text(self.label), value)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checkbox_changes_only_its_own_scope() {
        let current = json!({"scope": "openid profile storage.read:/a"});
        let current = current.as_object().unwrap();
        let mut to = ClientJson::new();
        let write = |target: SettingTarget, entered_text: &str, to: &mut ClientJson| {
            let setting = ClientSetting { target, kind: Checkbox, label: "", hint: "", applies_to: |_| true };
            setting.write(entered_text, to, current, JwtProfile::Iam).unwrap();
            to["scope"].as_str().unwrap().to_owned()
        };
        assert_eq!(write(Scope("email"), "true", &mut to), "openid profile storage.read:/a email");
        assert_eq!(write(Scope("profile"), "", &mut to), "openid storage.read:/a email");
        assert_eq!(write(OtherScopes, "storage.read:/b, phone", &mut to), "openid email storage.read:/b phone");
    }

    #[test]
    fn path_with_a_comma_is_kept_or_rejected_but_never_widened() {
        let current = json!({"scope": "storage.read:/a,b"});
        let setting = ClientSetting { target: OtherScopes, kind: Lines, label: "", hint: "", applies_to: |_| true };
        let write = |entered_text| {
            let mut to = ClientJson::new();
            setting
                .write(entered_text, &mut to, current.as_object().unwrap(), JwtProfile::Iam)
                .and_then(|()| to.remove("scope"))
        };
        assert_eq!(write("storage.read:/a,b\nphone"), Some(json!("storage.read:/a,b phone")));
        assert_eq!(write("storage.read:/c,d"), None);
    }
}
