//! The building blocks of a panel.

use woad_ui::input::Input;
use woad_ui::text::Lang;
use woad_ui::visitor::Visitor;

/// The maximum number of rows shown in a table.
const MOST_ROWS: usize = 100;

/// A form that consists of a single button.
pub(crate) struct Button {
    pub(crate) words: String,
    /// Text that only screen readers announce, to distinguish buttons with the same label.
    pub(crate) unseen: String,
    pub(crate) fields: Vec<(&'static str, String)>,
}

impl Button {
    /// Creates a button that applies the action `act` to the object `name`.
    pub(crate) fn new(words: String, act: &str, name: &str) -> Self {
        Self { words, unseen: String::new(), fields: vec![("act", act.to_owned()), ("name", name.to_owned())] }
    }

    /// Adds form fields, and the name of the target for screen readers.
    pub(crate) fn about(mut self, whom: &str, fields: &[(&'static str, &str)]) -> Self {
        self.fields.extend(fields.iter().map(|(name, value)| (*name, (*value).to_owned())));
        Self { unseen: whom.to_owned(), ..self }
    }
}

#[derive(Default)]
pub(crate) struct Cell {
    pub(crate) text: String,
    pub(crate) href: Option<String>,
    pub(crate) buttons: Vec<Button>,
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

impl Cell {
    pub(crate) fn link(text: impl Into<String>, href: String) -> Self {
        Self { href: Some(href), ..text.into().into() }
    }

    pub(crate) fn buttons(buttons: Vec<Button>) -> Self {
        Self { buttons, ..Self::default() }
    }
}

pub(crate) struct Form {
    /// Whether the form changes nothing and is submitted with GET.
    pub(crate) only_asks: bool,
    pub(crate) hidden: Vec<(&'static str, String)>,
    pub(crate) inputs: Vec<Input>,
    pub(crate) submit: String,
}

impl Form {
    /// Builds a form that changes something. If it is the form that was submitted, it keeps the submitted values,
    /// except secrets.
    pub(crate) fn post(visitor: &Visitor, act: &str, mut inputs: Vec<Input>, submit: &str) -> Self {
        if visitor.form().get("act") == Some(act) {
            let again =
                |input: Input| if input.complete == "new-password" { input } else { input.typed_in(visitor.form()) };
            inputs = inputs.into_iter().map(again).collect();
        }
        Self { only_asks: false, hidden: vec![("act", act.to_owned())], inputs, submit: visitor.lang().text(submit) }
    }

    pub(crate) fn get(lang: Lang, inputs: Vec<Input>, submit: &str) -> Self {
        Self { only_asks: true, hidden: Vec::new(), inputs, submit: lang.text(submit) }
    }

    pub(crate) fn hiding(mut self, name: &'static str, value: impl Into<String>) -> Self {
        self.hidden.push((name, value.into()));
        self
    }
}

pub(crate) enum Part {
    Heading(String),
    Text(String),
    Warning(String),
    Code(String),
    /// A row of links, each a URL and a label.
    Links(Vec<(String, String)>),
    Buttons(Vec<Button>),
    Table(Vec<String>, Vec<Vec<Cell>>),
    Form(Form),
}

/// Builds a table whose headers are the given message keys. If only the first rows are shown, adds the total.
pub(crate) fn table(lang: Lang, heads: &[&str], rows: impl ExactSizeIterator<Item = Vec<Cell>>) -> Vec<Part> {
    let total = rows.len();
    if total == 0 {
        return vec![Part::Text(lang.text("panel-none"))];
    }
    let table = Part::Table(heads.iter().map(|key| lang.text(key)).collect(), rows.take(MOST_ROWS).collect());
    let more = (total > MOST_ROWS).then(|| Part::Text(lang.with("panel-first-of", "total", lang.number(total))));
    [table].into_iter().chain(more).collect()
}
