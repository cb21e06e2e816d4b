//! Fields of forms, as `templates/inputs.html` draws them.

use woad_http::Form;

/// How a field is typed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Typed {
    /// One line, with the keyboard that phones show for it: `text`, `email`, `tel`, `url`. Browsers check nothing: what they take
    /// for an address is not what everybody has.
    Line(&'static str),
    /// Several lines. The field's name must begin with `lines-`, or forms with line ends are refused.
    Lines,
    /// One of a few, all of which are seen.
    Radio(Vec<Choice>),
    /// One of many.
    Select(Vec<Choice>),
    /// A box to tick. Its value is `true` or empty.
    Tick,
}

/// A value to choose.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Choice {
    /// As the form sends it.
    pub value: String,
    /// What it is called.
    pub words: String,
    /// What it means; empty: the words are enough.
    pub hint: String,
}

impl Choice {
    /// One that needs no explanation.
    #[must_use]
    pub fn new(value: impl Into<String>, words: impl Into<String>) -> Self {
        Self { value: value.into(), words: words.into(), hint: String::new() }
    }
}

/// A field.
#[derive(Clone, Debug)]
pub struct Input {
    /// Its name in the form, and its id in the page.
    pub id: String,
    /// What it is called.
    pub label: String,
    /// How it is typed.
    pub typed: Typed,
    /// What the browser may fill in (HTML's `autocomplete`).
    pub complete: &'static str,
    /// What it holds.
    pub value: String,
    /// What to know before typing; empty: nothing.
    pub hint: String,
    /// Characters that it takes.
    pub max: usize,
    /// Whether it must be filled in.
    pub required: bool,
    /// The stored value with which the form begins, so that it changes only what was changed in it: see [`crate::written`].
    pub was: Option<String>,
}

impl Input {
    /// A required line of text, without a value.
    #[must_use]
    pub fn line(id: &str, label: String, complete: &'static str) -> Self {
        Self {
            id: id.to_owned(),
            label,
            typed: Typed::Line("text"),
            complete,
            value: String::new(),
            hint: String::new(),
            max: 256,
            required: true,
            was: None,
        }
    }

    /// A field that shows what is stored, and may be left empty.
    #[must_use]
    pub fn stored(id: &str, label: String, value: &str) -> Self {
        Self { value: value.to_owned(), was: Some(value.to_owned()), required: false, ..Self::line(id, label, "off") }
    }

    /// The same with what somebody typed in place of the value, if they sent the form.
    #[must_use]
    pub fn typed_in(mut self, form: &Form) -> Self {
        if !form.parameters().is_empty() {
            form.get(&self.id).unwrap_or_default().clone_into(&mut self.value);
            if let Some(was) = &mut self.was {
                form.get(&format!("was-{}", self.id)).unwrap_or_default().clone_into(was);
            }
        }
        self
    }

    /// Whether it takes an address or a name for programs, and no words: nothing is to be corrected there.
    #[must_use]
    pub fn is_code(&self) -> bool {
        self.complete == "username" || !matches!(self.typed, Typed::Line("text") | Typed::Lines)
    }

    /// The keyboard for a single line; `None`: it has several, or nothing is typed.
    #[must_use]
    pub const fn mode(&self) -> Option<&'static str> {
        match self.typed {
            Typed::Line(mode) => Some(mode),
            _ => None,
        }
    }

    /// Lines that are seen at once where several are typed: a long text is read without scrolling in a slit.
    #[must_use]
    pub fn rows(&self) -> usize {
        self.value.lines().count().clamp(3, 20)
    }

    /// The values of which one is chosen, and whether all are seen.
    #[must_use]
    pub fn choices(&self) -> Option<(&[Choice], bool)> {
        match &self.typed {
            Typed::Radio(choices) => Some((choices, true)),
            Typed::Select(choices) => Some((choices, false)),
            _ => None,
        }
    }

    /// Whether it is a box to tick.
    #[must_use]
    pub fn is_tick(&self) -> bool {
        self.typed == Typed::Tick
    }
}
