//! What a person's page is made of: headings, lines with a few buttons, and what can be added.

use woad_identity::UserId;
use woad_ui::text::Lang;

use super::href;
use super::step::Step;
use crate::people::act::Kind;

/// More lines than this are folded, so that the rest of the page stays in reach.
const MAX_UNFOLDED: usize = 12;

/// A form that is only a button.
pub(super) struct Button {
    pub(super) words: String,
    pub(super) action: String,
    pub(super) fields: Vec<(String, String)>,
}

impl Button {
    /// Does something with this person alone that can be done with several, too.
    pub(super) fn act(words: String, id: UserId, kind: Kind, about: &str) -> Self {
        let own = id.to_string();
        let fields = [("act", kind.name()), ("people", own.as_str()), ("page", own.as_str()), ("about", about)]
            .into_iter()
            .filter(|(_, value)| !value.is_empty())
            .map(|(name, value)| (name.to_owned(), value.to_owned()));
        Self { words, action: "/people".to_owned(), fields: fields.collect() }
    }

    /// Takes a step that is for one person alone.
    pub(super) fn step(words: String, id: UserId, step: Step, fields: &[(&str, &str)]) -> Self {
        let all = [("act", step.name())].into_iter().chain(fields.iter().copied());
        let fields = all.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        Self { words, action: href(id), fields }
    }
}

/// Something that belongs to somebody.
#[derive(Default)]
pub(super) struct Line {
    pub(super) what: String,
    /// The page about it; `None`: there is none for this visitor.
    pub(super) href: Option<String>,
    pub(super) details: Vec<String>,
    pub(super) buttons: Vec<Button>,
}

/// A part of the page.
pub(super) struct Section {
    /// The heading's id.
    pub(super) id: &'static str,
    pub(super) title: String,
    pub(super) lines: Vec<Line>,
    /// What stands in place of the lines until somebody opens them; `None`: they are few.
    pub(super) folded: Option<String>,
    /// What stands there if there are no lines.
    pub(super) none: String,
    pub(super) buttons: Vec<Button>,
}

impl Section {
    pub(super) fn new(lang: Lang, id: &'static str, title: &str, lines: Vec<Line>) -> Self {
        Self { id, title: lang.text(title), lines, folded: None, none: String::new(), buttons: Vec::new() }
    }

    /// Folds a long one.
    pub(super) fn fold(self, lang: Lang) -> Self {
        let count = self.lines.len();
        Self { folded: (count > MAX_UNFOLDED).then(|| lang.with("person-folded", "count", count)), ..self }
    }

    /// Whether it has anything to show.
    pub(super) fn is_empty(&self) -> bool {
        self.lines.is_empty() && self.none.is_empty() && self.buttons.is_empty()
    }
}
