//! A client setting: how it is displayed, and how its submitted value is stored.

use serde_json::{Map, Value, json};
use woad_identity::client::{Client, GrantType};
use woad_identity::text::trimmed;
use woad_identity::token::Profile;
use woad_ui::input::{Choice, Input, Typed};
use woad_ui::text::Lang;

use super::learns::learns;
use super::span::{seconds, span};
use crate::client_form::{addresses, lines};

/// A client's fields, by their INDIGO IAM names.
pub(super) type Fields = Map<String, Value>;

/// The part of a client that a setting changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Of {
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
pub(super) enum Shape {
    /// A single line, with its input mode.
    Line(&'static str),
    Lines,
    /// A single multi-line text.
    Document,
    Addresses,
    Tick,
    Span,
    Number,
    /// One of these values, each with the message key for its label.
    One(&'static [(&'static str, &'static str)]),
}

/// A client setting and its form input.
#[derive(Clone, Copy, Debug)]
pub(super) struct Setting {
    pub(super) of: Of,
    pub(super) shape: Shape,
    pub(super) label: &'static str,
    /// The message key that explains the setting's effect.
    pub(super) hint: &'static str,
    /// Returns whether the setting has any effect on the given client.
    pub(super) counts: fn(&Client) -> bool,
}

const MOST: usize = 8 * 1024;
/// The scope that lets a client keep its access while the user is away.
const OFFLINE: &str = "offline_access";

use Of::{Field, OtherScopes, Scope};
use Shape::{Addresses, Document, Line, Lines, Number, One, Span, Tick};

/// Returns whether a scope has its own checkbox.
fn has_box(scope: &str, profile: Profile) -> bool {
    scope == OFFLINE || scope == "openid" || learns(profile).iter().any(|(known, _)| *known == scope)
}

fn texts(value: Option<&Value>) -> Vec<&str> {
    value.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str).collect()
}

/// Returns the scopes in a client's fields.
fn scopes(fields: &Fields) -> Vec<&str> {
    fields.get("scope").and_then(Value::as_str).unwrap_or_default().split_whitespace().collect()
}

fn set_grant(grant: GrantType, given: bool, to: &mut Fields, now: &Fields) {
    let all = texts(to.get("grant_types").or_else(|| now.get("grant_types")));
    let mut all: Vec<&str> = all.into_iter().filter(|one| *one != grant.name()).collect();
    if given {
        all.push(grant.name());
    }
    let all = json!(all);
    to.insert("grant_types".to_owned(), all);
}

impl Setting {
    /// Returns the name of the form field.
    pub(super) fn id(&self) -> String {
        match (self.of, self.shape) {
            (Field(name), Lines | Document | Addresses) => format!("lines-{name}"),
            (Field(name), _) => name.to_owned(),
            (Scope(scope), _) => format!("scope-{scope}"),
            (OtherScopes, _) => "lines-scope".to_owned(),
            (Of::Grant(grant), _) => format!("grant-{}", grant.name()),
        }
    }

    /// Returns whether the field named in a domain error belongs to this setting.
    pub(super) fn is_named(&self, field: &str) -> bool {
        match self.of {
            Field(name) => name == field,
            OtherScopes => field == "scope",
            Of::Grant(grant) => field == "grant_types" && grant == GrantType::AuthorizationCode,
            Scope(_) => false,
        }
    }

    /// Returns the message key for a value that cannot be parsed.
    pub(super) const fn misread(&self) -> &'static str {
        match self.shape {
            Number => "applications-wrong-number",
            _ => "applications-wrong-span",
        }
    }

    /// Returns the setting's value in a client's fields, formatted for the form.
    pub(super) fn value(&self, fields: &Fields, profile: Profile) -> String {
        let ticked = |is: bool| if is { "true".to_owned() } else { String::new() };
        match self.of {
            Scope(scope) => ticked(scopes(fields).contains(&scope)),
            OtherScopes => {
                let others = scopes(fields).into_iter().filter(|scope| !has_box(scope, profile));
                others.collect::<Vec<_>>().join("\n")
            }
            Of::Grant(grant) => ticked(texts(fields.get("grant_types")).contains(&grant.name())),
            Field(name) => match (self.shape, fields.get(name)) {
                (Span, Some(value)) => span(value.as_u64().and_then(|it| u32::try_from(it).ok()).unwrap_or_default()),
                (_, Some(Value::String(text))) => text.clone(),
                (_, Some(Value::Bool(is))) => ticked(*is),
                (_, Some(Value::Number(number))) => number.to_string(),
                (_, Some(all @ Value::Array(_))) => texts(Some(all)).join("\n"),
                _ => String::new(),
            },
        }
    }

    /// Writes the submitted value into `to`, the fields to update. Returns `None` if it cannot be parsed.
    pub(super) fn write(&self, typed: &str, to: &mut Fields, now: &Fields, profile: Profile) -> Option<()> {
        let typed = trimmed(typed);
        let is = !typed.is_empty();
        match self.of {
            Scope(_) | OtherScopes => {
                let all = scopes(if to.contains_key("scope") { &*to } else { now });
                let kept = |scope: &&str| match self.of {
                    Scope(own) => is || *scope != own,
                    _ => has_box(scope, profile),
                };
                let mut all: Vec<&str> = all.into_iter().filter(kept).collect();
                match self.of {
                    Scope(own) if is && !all.contains(&own) => all.push(own),
                    OtherScopes => {
                        all.extend(typed.split([',', ' ', '\n', '\r', '\t']).filter(|scope| !scope.is_empty()));
                    }
                    _ => {}
                }
                let all = all.join(" ");
                to.insert("scope".to_owned(), all.into());
                if is && self.of == Scope(OFFLINE) {
                    set_grant(GrantType::RefreshToken, true, to, now);
                }
            }
            Of::Grant(grant) => set_grant(grant, is, to, now),
            Field(name) => {
                let value = match self.shape {
                    Tick => json!(is),
                    Addresses => json!(addresses(typed)),
                    Lines => json!(lines(typed)),
                    Span => json!(seconds(typed)?),
                    Number => json!(if is { typed.parse::<u32>().ok()? } else { 0 }),
                    Document | Line(_) | One(_) => json!(typed),
                };
                to.insert(name.to_owned(), value);
            }
        }
        Some(())
    }

    /// Builds the form input with the given value.
    pub(super) fn input(&self, lang: Lang, value: &str) -> Input {
        let choice = |(value, words): &(&str, &str)| Choice::new(*value, lang.text(words));
        let (typed, max) = match self.shape {
            Line(mode) => (Typed::Line(mode), 2048),
            Lines | Addresses => (Typed::Lines, MOST),
            Document => (Typed::Lines, 6 * MOST),
            Tick => (Typed::Tick, 8),
            Span => (Typed::Line("text"), 32),
            Number => (Typed::Line("text"), 10),
            One(all) => {
                let mut all: Vec<Choice> = all.iter().map(choice).collect();
                // Preserve a value that can only be set through the API.
                if !all.iter().any(|choice| choice.value == value) {
                    let words = if value.is_empty() { lang.text("applications-usual") } else { value.to_owned() };
                    all.push(Choice::new(value, words));
                }
                (Typed::Select(all), 64)
            }
        };
        let hint = if self.hint.is_empty() { String::new() } else { lang.text(self.hint) };
        let required = self.of == Field("client_name");
        Input { typed, max, hint, required, ..Input::stored(&self.id(), lang.text(self.label), value) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_box_changes_its_own_scope_and_leaves_the_others() {
        let now = json!({"scope": "openid profile storage.read:/a"});
        let now = now.as_object().unwrap();
        let mut to = Fields::new();
        let write = |of: Of, typed: &str, to: &mut Fields| {
            let setting = Setting { of, shape: Tick, label: "", hint: "", counts: |_| true };
            setting.write(typed, to, now, Profile::Iam).unwrap();
            to["scope"].as_str().unwrap().to_owned()
        };
        assert_eq!(write(Scope("email"), "true", &mut to), "openid profile storage.read:/a email");
        assert_eq!(write(Scope("profile"), "", &mut to), "openid storage.read:/a email");
        assert_eq!(write(OtherScopes, "storage.read:/b, phone", &mut to), "openid email storage.read:/b phone");
    }
}
