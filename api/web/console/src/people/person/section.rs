//! The building blocks of a user's page: sections, rows and buttons.

use woad_identity::UserId;
use woad_ui::text::Lang;

use super::href;
use super::step::Step;
use crate::people::act::Kind;

/// A section with more rows than this is collapsed, to keep the rest of the page within reach.
const MAX_UNFOLDED: usize = 12;

/// A form that consists of a single button.
pub(super) struct Button {
    pub(super) words: String,
    pub(super) action: String,
    pub(super) fields: Vec<(String, String)>,
}

impl Button {
    /// Builds a button that applies a bulk action to this user only.
    pub(super) fn act(words: String, id: UserId, kind: Kind, about: &str) -> Self {
        let own = id.to_string();
        let fields = [("act", kind.name()), ("people", own.as_str()), ("page", own.as_str()), ("about", about)]
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        Self { words, action: "/people".to_owned(), fields: fields.collect() }
    }

    /// Builds a button for an action that exists only for a single user.
    pub(super) fn step(words: String, id: UserId, step: Step, fields: &[(&str, &str)]) -> Self {
        let all = [("act", step.name())].into_iter().chain(fields.iter().copied());
        let fields = all.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        Self { words, action: href(id), fields }
    }
}

/// A row of a section, such as a group, a credential or a client.
#[derive(Default)]
pub(super) struct Line {
    pub(super) what: String,
    /// The URL of the item's page; `None` if the caller has none.
    pub(super) href: Option<String>,
    pub(super) details: Vec<String>,
    pub(super) buttons: Vec<Button>,
}

/// A section of a user's page.
pub(super) struct Section {
    /// The HTML ID of the heading.
    pub(super) id: &'static str,
    pub(super) title: String,
    pub(super) lines: Vec<Line>,
    /// The text shown in place of the rows until they are expanded; `None` if the section is not collapsed.
    pub(super) folded: Option<String>,
    /// The text shown if there are no rows.
    pub(super) none: String,
    pub(super) buttons: Vec<Button>,
}

impl Section {
    pub(super) fn new(lang: Lang, id: &'static str, title: &str, lines: Vec<Line>) -> Self {
        Self { id, title: lang.text(title), lines, folded: None, none: String::new(), buttons: Vec::new() }
    }

    /// Collapses the section if it is long.
    pub(super) fn fold(self, lang: Lang) -> Self {
        let count = self.lines.len();
        Self { folded: (count > MAX_UNFOLDED).then(|| lang.with("person-folded", "count", count)), ..self }
    }

    /// Returns whether the section has nothing to show.
    pub(super) fn is_empty(&self) -> bool {
        self.lines.is_empty() && self.none.is_empty() && self.buttons.is_empty()
    }
}
