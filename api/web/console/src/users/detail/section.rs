//! The building blocks of a user's page: sections, rows and buttons.

use woad_identity::UserId;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::form_fields::ACTION_FIELD;
use woad_ui::i18n::Lang;

use super::action::UserAction;
use super::href;
use crate::users::bulk::{ARGUMENT_FIELD, BulkActionKind, RETURN_TO_USER_FIELD, USER_IDS_FIELD};
use crate::users::status::StatusBadge;

/// A section with more rows than this is collapsed, to keep the rest of the page within reach.
const MAX_EXPANDED_ROWS: usize = 12;

/// A form that consists of a single button.
pub(super) struct SectionButton {
    pub(super) text: String,
    pub(super) action: String,
    pub(super) fields: Vec<(String, String)>,
    /// Additional CSS classes, such as `danger`.
    pub(super) class: &'static str,
}

impl SectionButton {
    /// Builds a button that applies a bulk action to this user only.
    pub(super) fn bulk_action(label: String, id: UserId, kind: BulkActionKind, argument: &str) -> Self {
        let user_id = id.to_string();
        let fields = [
            (ACTION_FIELD, kind.name()),
            (USER_IDS_FIELD, user_id.as_str()),
            (RETURN_TO_USER_FIELD, user_id.as_str()),
            (ARGUMENT_FIELD, argument),
        ]
        .into_iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
        Self { text: label, action: "/people".to_owned(), fields: fields.collect(), class: "" }
    }

    /// Builds a button for an action that exists only for a single user.
    pub(super) fn user_action(label: String, id: UserId, action: UserAction, fields: &[(&str, &str)]) -> Self {
        let pairs = [(ACTION_FIELD, action.name())].into_iter().chain(fields.iter().copied());
        let fields = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        Self { text: label, action: href(id), fields, class: "" }
    }

    pub(super) fn with_class(self, class: &'static str) -> Self {
        Self { class, ..self }
    }

    pub(super) fn with_field(mut self, name: &str, value: String) -> Self {
        self.fields.push((name.to_owned(), value));
        self
    }
}

/// A row of a section, such as a group, a credential or a client.
#[derive(Default)]
pub(super) struct SectionRow {
    pub(super) label: String,
    /// The URL of the item's page; `None` if the item has no page that the caller may open.
    pub(super) href: Option<String>,
    pub(super) icon: Option<&'static str>,
    pub(super) details: Vec<String>,
    pub(super) badge: Option<StatusBadge>,
    pub(super) buttons: Vec<SectionButton>,
    /// The button that removes the item, shown as an icon.
    pub(super) remove: Option<SectionButton>,
}

/// A section of a user's page.
pub(super) struct UserSection {
    /// The HTML ID of the heading.
    pub(super) id: &'static str,
    pub(super) title: String,
    pub(super) rows: Vec<SectionRow>,
    /// The text shown in place of the rows until they are expanded; `None` if the section is not collapsed.
    pub(super) collapsed_summary: Option<String>,
    /// The text shown if there are no rows.
    pub(super) empty_message: String,
    /// The URL of the complete list.
    pub(super) more_url: Option<String>,
    /// The URL of the next rows, if they do not fit on the page.
    pub(super) next_url: Option<String>,
    pub(super) buttons: Vec<SectionButton>,
}

impl UserSection {
    pub(super) fn new(lang: Lang, id: &'static str, title_key: &str, rows: Vec<SectionRow>) -> Self {
        Self {
            id,
            title: lang.text(title_key),
            rows,
            collapsed_summary: None,
            empty_message: String::new(),
            more_url: None,
            next_url: None,
            buttons: Vec::new(),
        }
    }

    /// Keeps at most `max_rows` rows. The query parameter with the section's ID holds the position of the first;
    /// without it, a long section is collapsed.
    pub(super) fn paginate(mut self, request: &AuthenticatedRequest, max_rows: usize) -> Self {
        let count = self.rows.len();
        let requested = request.query_param(self.id).parse::<usize>().ok().filter(|start| *start < count);
        let start = requested.unwrap_or(0);
        let end = start + max_rows;
        self.rows = self.rows.into_iter().skip(start).take(max_rows).collect();
        self.next_url =
            (end < count).then(|| format!("{}?{id}={end}#{id}", request.page.call.parts.uri.path(), id = self.id));
        self.collapsed_summary = (requested.is_none() && count > MAX_EXPANDED_ROWS)
            .then(|| request.lang().with("user-folded", "count", count));
        self
    }

    /// Returns whether the section has nothing to show.
    pub(super) fn is_empty(&self) -> bool {
        self.rows.is_empty() && self.empty_message.is_empty() && self.buttons.is_empty()
    }
}
