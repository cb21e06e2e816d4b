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
use woad_identity::text::to_single_line;

/// The maximum size of a template in bytes. Emails are meant for human readers.
pub const MAX_SOURCE_BYTES: usize = 16 * 1024;
/// Limits the work and the memory that a template may use: a few tens of thousands of steps, with 64 bytes for each.
const FUEL: u64 = 20_000;
/// The maximum length of a subject, in characters. Email clients truncate longer ones.
const MAX_SUBJECT: usize = 150;
const SUBJECT_PREFIX: &str = "subject:";

/// An email whose template has been filled in with its variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RenderedEmail {
    /// The subject, a single line.
    pub subject: String,
    /// The plain-text body.
    pub text: String,
}

/// An error from rendering a template.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {message}")]
pub struct TemplateError {
    /// The line with the error, starting at 1.
    pub line: usize,
    /// A description of the error.
    pub message: String,
}

impl TemplateError {
    pub(super) fn new(line: usize, message: impl Into<String>) -> Self {
        Self { line, message: message.into() }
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
pub(super) fn normalise_source(source: &str) -> String {
    let lines = source.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    format!("{}\n", lines.trim())
}

/// Renders a template with these variables.
///
/// # Errors
/// See [`TemplateError`].
pub(super) fn render(source: &str, values: &Map<String, Value>) -> Result<RenderedEmail, TemplateError> {
    if source.len() > MAX_SOURCE_BYTES {
        return Err(TemplateError::new(1, format!("a template can have at most {MAX_SOURCE_BYTES} bytes")));
    }
    let (first, rest) = source.split_once('\n').unwrap_or((source, ""));
    let subject =
        first.split_at_checked(SUBJECT_PREFIX.len()).filter(|(key, _)| key.eq_ignore_ascii_case(SUBJECT_PREFIX));
    let Some((_, subject)) = subject else {
        return Err(TemplateError::new(1, "the first line must be the subject, as in `Subject: Welcome`"));
    };
    let Some(("", text)) = rest.split_once('\n').map(|(empty, text)| (empty.trim(), text)) else {
        return Err(TemplateError::new(2, "an empty line must separate the subject from the text"));
    };
    let subject = to_single_line(&render_part(subject, 1, values)?, MAX_SUBJECT);
    if subject.is_empty() {
        return Err(TemplateError::new(1, "the subject is empty"));
    }
    let mut text = render_part(text, 3, values)?;
    // User input in the variables may contain control characters.
    text.retain(|c| c == '\n' || !c.is_control());
    if text.trim().is_empty() {
        return Err(TemplateError::new(3, "the text is empty"));
    }
    text.truncate(text.trim_end().len());
    text.push('\n');
    Ok(RenderedEmail { subject, text })
}

/// Renders the part of a template that starts at line `first_line`.
fn render_part(part: &str, first_line: usize, values: &Map<String, Value>) -> Result<String, TemplateError> {
    ENGINE.render_str(part, Serde(values)).map_err(|error| {
        let message = match (error.kind(), error.detail()) {
            (ErrorKind::OutOfFuel, _) => "the template is too expensive to render".to_owned(),
            (ErrorKind::UndefinedError, Some(detail)) => detail.to_owned(),
            (kind, None) => kind.to_string(),
            (kind, Some(detail)) => format!("{kind}: {detail}"),
        };
        TemplateError::new(first_line + error.line().unwrap_or(1).saturating_sub(1), message)
    })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn render_sample(source: &str) -> Result<RenderedEmail, TemplateError> {
        let values =
            json!({ "name": "Mira", "group": "atlas\nBcc: eve@example.org", "reason": null, "all": ["a", "b"] });
        render(&normalise_source(source), values.as_object().unwrap())
    }

    #[test]
    fn template_renders_subject_and_text() {
        let source = "\u{feff}subject: Hello {{ name }}\r\n\r\nA\r\n{% if reason %}\r\n{{ reason }}\r\n{% endif %}\r\nB {{ name }}\r\n\r\n";
        assert_eq!(
            render_sample(source),
            Ok(RenderedEmail { subject: "Hello Mira".into(), text: "A\nB Mira\n".into() })
        );
    }

    #[test]
    fn user_input_is_not_interpreted() {
        let rendered = render_sample("Subject: {{ group }}\n\n{{ group }}").unwrap();
        assert_eq!(rendered.subject, "atlas Bcc: eve@example.org");
        let values = json!({ "name": "{{ 1 + 1 }} <b>\u{7}" });
        let rendered = render("Subject: a\n\n{{ name }}", values.as_object().unwrap()).unwrap();
        assert_eq!(rendered.text, "{{ 1 + 1 }} <b>\n");
    }

    #[test]
    fn error_reports_its_line() {
        for (source, line, expected) in [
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
                "too expensive",
            ),
            ("Subject: a\n\n{{ 'x' * 99999999 }}", 3, "too expensive"),
            ("Subject: a\n\n{% include 'b' %}", 3, ""),
        ] {
            let error = render_sample(source).unwrap_err();
            assert!(error.line == line && error.message.contains(expected), "{source:?}: {error}");
        }
    }
}
