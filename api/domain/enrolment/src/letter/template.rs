//! Renders email templates.
//!
//! ```text
//! Subject: You are a member of {{ group }}
//!
//! Hello{% if name %} {{ name }}{% endif %},
//! ```

use std::sync::LazyLock;

use minijinja::syntax::SyntaxConfig;
use minijinja::value::Serde;
use minijinja::{Environment, ErrorKind, UndefinedBehavior};
use serde_json::{Map, Value};
use woad_identity::text::one_line;

/// The maximum size of a template in bytes. Emails are meant for human readers.
pub const MAX_SOURCE: usize = 16 * 1024;
/// Limits the work and the memory that a template may use: a few tens of thousands of steps, with 64 bytes for each.
const FUEL: u64 = 20_000;
/// The maximum length of a subject, in characters. Email clients truncate longer ones.
const MAX_SUBJECT: usize = 150;
const SUBJECT: &str = "subject:";

/// A rendered email.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// The subject, a single line.
    pub subject: String,
    /// The plain-text body.
    pub text: String,
}

/// An error from rendering a template.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {what}")]
pub struct TemplateFault {
    /// The line with the error, starting at 1.
    pub line: usize,
    /// A description of the error.
    pub what: String,
}

impl TemplateFault {
    pub(super) fn new(line: usize, what: impl Into<String>) -> Self {
        Self { line, what: what.into() }
    }
}

static ENGINE: LazyLock<Environment<'static>> = LazyLock::new(|| {
    let mut engine = Environment::new();
    engine.set_undefined_behavior(UndefinedBehavior::Strict);
    engine.set_fuel(Some(FUEL));
    // Makes error messages include the name of an undefined variable.
    engine.set_debug(true);
    // A line with only `{% … %}` leaves no empty line. Building the syntax can fail only with custom delimiters.
    let syntax = SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).build();
    engine.set_syntax(syntax.unwrap_or_default());
    engine
});

/// Normalises a template that was read from a file: removes the byte order mark and converts the line endings.
pub(super) fn normalized(source: &str) -> String {
    let lines = source.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    format!("{}\n", lines.trim())
}

/// Renders a template with these variables.
///
/// # Errors
/// See [`TemplateFault`].
pub(super) fn render(source: &str, values: &Map<String, Value>) -> Result<Written, TemplateFault> {
    if source.len() > MAX_SOURCE {
        return Err(TemplateFault::new(1, format!("a template can have at most {MAX_SOURCE} bytes")));
    }
    let (first, rest) = source.split_once('\n').unwrap_or((source, ""));
    let subject = first.split_at_checked(SUBJECT.len()).filter(|(key, _)| key.eq_ignore_ascii_case(SUBJECT));
    let Some((_, subject)) = subject else {
        return Err(TemplateFault::new(1, "the first line must be the subject, as in `Subject: Welcome`"));
    };
    let Some(("", text)) = rest.split_once('\n').map(|(empty, text)| (empty.trim(), text)) else {
        return Err(TemplateFault::new(2, "an empty line must separate the subject from the text"));
    };
    let subject = one_line(&filled(subject, 1, values)?, MAX_SUBJECT);
    if subject.is_empty() {
        return Err(TemplateFault::new(1, "the subject is empty"));
    }
    let mut text = filled(text, 3, values)?;
    // User input in the variables may contain control characters.
    text.retain(|c| c == '\n' || !c.is_control());
    if text.trim().is_empty() {
        return Err(TemplateFault::new(3, "the text is empty"));
    }
    text.truncate(text.trim_end().len());
    text.push('\n');
    Ok(Written { subject, text })
}

/// Renders the part of a template that starts at line `begins`.
fn filled(part: &str, begins: usize, values: &Map<String, Value>) -> Result<String, TemplateFault> {
    ENGINE.render_str(part, Serde(values)).map_err(|error| {
        let what = match (error.kind(), error.detail()) {
            (ErrorKind::OutOfFuel, _) => "the template takes too much work to render".to_owned(),
            (ErrorKind::UndefinedError, Some(detail)) => detail.to_owned(),
            (kind, None) => kind.to_string(),
            (kind, Some(detail)) => format!("{kind}: {detail}"),
        };
        TemplateFault::new(begins + error.line().unwrap_or(1).saturating_sub(1), what)
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn of(source: &str) -> Result<Written, TemplateFault> {
        let values =
            json!({ "name": "Mira", "group": "atlas\nBcc: eve@example.org", "reason": null, "all": ["a", "b"] });
        render(&normalized(source), values.as_object().unwrap())
    }

    #[test]
    fn a_template_gives_subject_and_text() {
        let source = "\u{feff}subject: Hello {{ name }}\r\n\r\nA\r\n{% if reason %}\r\n{{ reason }}\r\n{% endif %}\r\nB {{ name }}\r\n\r\n";
        assert_eq!(of(source), Ok(Written { subject: "Hello Mira".into(), text: "A\nB Mira\n".into() }));
    }

    #[test]
    fn what_people_wrote_stays_text() {
        let written = of("Subject: {{ group }}\n\n{{ group }}").unwrap();
        assert_eq!(written.subject, "atlas Bcc: eve@example.org");
        let values = json!({ "name": "{{ 1 + 1 }} <b>\u{7}" });
        let written = render("Subject: a\n\n{{ name }}", values.as_object().unwrap()).unwrap();
        assert_eq!(written.text, "{{ 1 + 1 }} <b>\n");
    }

    #[test]
    fn a_fault_names_its_line() {
        for (source, line, words) in [
            ("Hello", 1, "Subject: Welcome"),
            ("", 1, "Subject: Welcome"),
            ("Subject: a\nb", 2, "empty line"),
            ("Subject:\n\nb", 1, "subject is empty"),
            ("Subject: a\n\n{% if reason %}b{% endif %}", 3, "text is empty"),
            ("Subject: {{ nam }}\n\nb", 1, "nam"),
            ("Subject: a\n\nb\n{{ resaon }}", 4, "resaon"),
            ("Subject: a\n\nb\n{% if reason %}\nc", 5, ""),
            ("Subject: a\n\nb\n\n{{ name | shout }}", 5, "shout"),
            (
                "Subject: a\n\n{% for a in range(10000) %}{% for b in range(10000) %}x{% endfor %}{% endfor %}",
                3,
                "work",
            ),
            ("Subject: a\n\n{{ 'x' * 99999999 }}", 3, "work"),
            ("Subject: a\n\n{% include 'b' %}", 3, ""),
        ] {
            let fault = of(source).unwrap_err();
            assert!(fault.line == line && fault.what.contains(words), "{source:?}: {fault}");
        }
    }
}
