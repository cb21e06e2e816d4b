//! The picker: a form field that finds users, groups, applications or roles by any part of their name.
//!
//! For a field `f`, the browser submits the selected values in `f-picked` and the typed text in `f`. Without
//! JavaScript, the picker's buttons submit the form with `kept=ACTION:f:VALUE`, which only displays it again. These
//! parameters are merged before a handler runs, so a handler reads `f` as it would read a text field.

use std::collections::BTreeSet;

use woad_http::Form;
use woad_identity::text::trim;

use crate::form_fields::PRESERVED_FIELD;
use crate::input_choice::InputChoice;

const SELECTED_SUFFIX: &str = "-picked";

/// The kind of object that a picker selects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PickerKind {
    /// Users. The value is the user name.
    User,
    /// Groups. The value is the full name.
    Group,
    /// The groups that the signed-in user manages.
    ManagedGroup,
    /// Clients. The value is the client ID.
    Application,
    /// Application roles and realm roles. The value is the role's full name, such as `wiki/editor`.
    Role,
}

impl PickerKind {
    /// Returns the kind with this [name](Self::name).
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        [Self::User, Self::Group, Self::ManagedGroup, Self::Application, Self::Role]
            .into_iter()
            .find(|kind| kind.name() == name)
    }

    /// Returns the kind's name in URLs.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Group => "group",
            Self::ManagedGroup => "managed-group",
            Self::Application => "application",
            Self::Role => "role",
        }
    }

    /// Returns the name of the kind's icon.
    #[must_use]
    pub const fn icon(self) -> &'static str {
        match self {
            Self::User => "user",
            Self::Group | Self::ManagedGroup => "group",
            Self::Application => "apps",
            Self::Role => "role",
        }
    }
}

/// The first results of a picker's search.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PickerMatches {
    /// The results.
    pub items: Vec<InputChoice>,
    /// Whether more objects match.
    pub has_more: bool,
}

/// The data that a picker displays besides the field's value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PickerState {
    /// The kind of object.
    pub kind: PickerKind,
    /// The client whose roles are offered; empty for all roles, and for other kinds.
    pub application: String,
    /// The labels of the selected values. A value without a label is shown as it is.
    pub labels: Vec<InputChoice>,
    /// The text in the search field.
    pub search: String,
    /// The search results, if there was a search.
    pub matches: Option<PickerMatches>,
}

impl PickerState {
    pub(crate) const fn new(kind: PickerKind) -> Self {
        Self { kind, application: String::new(), labels: Vec::new(), search: String::new(), matches: None }
    }

    /// Returns the values of the field, each with its label.
    #[must_use]
    pub fn selected_items(&self, field_value: &str) -> Vec<InputChoice> {
        let find_label = |value: &str| self.labels.iter().find(|label| label.value == value).cloned();
        split_values(field_value)
            .map(|value| find_label(value).unwrap_or_else(|| InputChoice::new(value, value)))
            .collect()
    }
}

/// Returns whether the picker with this field name takes several values, one per line.
#[must_use]
pub fn is_multiple(field: &str) -> bool {
    field.starts_with("lines-")
}

/// Splits a picker's field into its values.
pub fn split_values(field_value: &str) -> impl Iterator<Item = &str> {
    field_value.lines().map(trim).filter(|value| !value.is_empty())
}

/// Returns the action, field and value of the picker button that submitted a form.
fn pressed_button(form: &Form) -> Option<(&str, &str, &str)> {
    let (action, target) = form.get(PRESERVED_FIELD)?.split_once(':')?;
    let (field, value) = target.split_once(':')?;
    Some((action, field, value))
}

/// Returns the text to search for, if the Find button of this field submitted the form.
#[must_use]
pub fn requested_search<'a>(form: &'a Form, field: &str) -> Option<&'a str> {
    pressed_button(form).filter(|button| (button.0, button.1) == ("find", field)).map(|button| button.2)
}

/// Merges each picker's selection, typed text and pressed button into the picker's field.
pub(crate) fn merge_fields(form: &Form) -> Form {
    let button = pressed_button(form);
    let mut pairs = form.parameters().to_vec();
    let mut replace = |name: &str, value: String| {
        pairs.retain(|(other, _)| other != name);
        pairs.extend((!value.is_empty()).then(|| (name.to_owned(), value)));
    };
    let with_selection = form.parameters().iter().filter_map(|(name, _)| name.strip_suffix(SELECTED_SUFFIX));
    let fields: BTreeSet<&str> = with_selection.chain(button.map(|button| button.1)).collect();
    // A form with `PRESERVED_FIELD` is accepted without a CSRF token, so that field must never be removed.
    for field in fields.into_iter().filter(|field| *field != PRESERVED_FIELD) {
        let selected_field = format!("{field}{SELECTED_SUFFIX}");
        let typed = trim(form.get(field).unwrap_or_default());
        let mut values: Vec<&str> = split_values(form.get(&selected_field).unwrap_or_default()).collect();
        match button.filter(|button| button.1 == field) {
            Some(("add", _, value)) => values.push(value),
            Some(("remove", _, value)) => values.retain(|other| *other != value),
            Some(_) => replace(PRESERVED_FIELD, format!("find:{field}:{typed}")),
            None => values.extend(split_values(typed)),
        }
        if !is_multiple(field) {
            values = values.pop().into_iter().collect();
        }
        let mut seen = BTreeSet::new();
        values.retain(|value| seen.insert(*value));
        // Browsers submit line breaks as CRLF, and an unchanged value must equal its `was-` field.
        replace(field, values.join("\r\n"));
        replace(&selected_field, String::new());
    }
    Form::from_pairs_unchecked(pairs)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn merge(body: &str) -> Form {
        merge_fields(&Form::parse(body.as_bytes()).unwrap())
    }

    #[test]
    fn selection_text_and_button_become_one_field() {
        for (body, field, expected) in [
            ("f=a", "f", Some("a")),
            ("f-picked=a&f=", "f", Some("a")),
            ("f-picked=a&f=+b", "f", Some("b")),
            ("f-picked=a&f=x&kept=add:f:urn:b", "f", Some("urn:b")),
            ("f-picked=a&kept=remove:f:a", "f", None),
            ("f=x&kept=find:f:", "f", None),
            ("f=x&kept=find:g:", "f", Some("x")),
            ("lines-f-picked=a%0D%0Ab&lines-f=c", "lines-f", Some("a\r\nb\r\nc")),
            ("lines-f-picked=a%0D%0Ab&kept=add:lines-f:a", "lines-f", Some("a\r\nb")),
            ("lines-f-picked=a%0D%0Ab&kept=remove:lines-f:a", "lines-f", Some("b")),
        ] {
            assert_eq!(merge(body).get(field), expected, "{body}");
        }
        assert_eq!(requested_search(&merge("f=x:y&kept=find:f:"), "f"), Some("x:y"));
    }

    #[test]
    fn a_button_cannot_turn_a_redisplay_into_a_submission() {
        for body in ["kept=remove:kept:x", "kept=add:kept:", "kept=+&kept-picked=+"] {
            assert!(merge(body).has(PRESERVED_FIELD), "{body}");
        }
    }
}
