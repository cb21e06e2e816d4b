//! Texts as templates.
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

/// Bytes of a template: a mail is read by people.
pub const MAX_SOURCE: usize = 16 * 1024;
/// Bounds the work and the memory that a template may take: some ten thousand steps, and 64 bytes for each.
const FUEL: u64 = 20_000;
/// Characters of a subject: more is cut by the programs that show it.
const MAX_SUBJECT: usize = 150;
const SUBJECT: &str = "subject:";

/// A mail in words.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Written {
    /// One line.
    pub subject: String,
    /// Plain text.
    pub text: String,
}

/// Why a template gives no mail.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {what}")]
pub struct TemplateFault {
    /// The line at fault, from 1.
    pub line: usize,
    /// What is wrong there.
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
    // Names the value that is not there.
    engine.set_debug(true);
    // A line with nothing but `{% … %}` leaves no empty line. Fails for other delimiters only.
    let syntax = SyntaxConfig::builder().trim_blocks(true).lstrip_blocks(true).build();
    engine.set_syntax(syntax.unwrap_or_default());
    engine
});

/// A template as files have it: without byte order mark, whatever ends its lines.
pub(super) fn normalized(source: &str) -> String {
    let lines = source.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    format!("{}\n", lines.trim())
}

/// The mail that a template gives with these values.
///
/// # Errors
/// See [`TemplateFault`].
pub(super) fn render(source: &str, values: &Map<String, Value>) -> Result<Written, TemplateFault> {
    if source.len() > MAX_SOURCE {
        return Err(TemplateFault::new(1, format!("a text has at most {MAX_SOURCE} bytes")));
    }
    let (first, rest) = source.split_once('\n').unwrap_or((source, ""));
    let subject = first.split_at_checked(SUBJECT.len()).filter(|(key, _)| key.eq_ignore_ascii_case(SUBJECT));
    let Some((_, subject)) = subject else {
        return Err(TemplateFault::new(1, "the first line has to be the subject, as in `Subject: Welcome`"));
    };
    let Some(("", text)) = rest.split_once('\n').map(|(empty, text)| (empty.trim(), text)) else {
        return Err(TemplateFault::new(2, "an empty line has to stand between subject and text"));
    };
    let subject = one_line(&filled(subject, 1, values)?, MAX_SUBJECT);
    if subject.is_empty() {
        return Err(TemplateFault::new(1, "the subject is empty"));
    }
    let mut text = filled(text, 3, values)?;
    // What people wrote may have come along.
    text.retain(|c| c == '\n' || !c.is_control());
    if text.trim().is_empty() {
        return Err(TemplateFault::new(3, "the text is empty"));
    }
    text.truncate(text.trim_end().len());
    text.push('\n');
    Ok(Written { subject, text })
}

/// A part that begins at this line, with the values in their places.
fn filled(part: &str, begins: usize, values: &Map<String, Value>) -> Result<String, TemplateFault> {
    ENGINE.render_str(part, Serde(values)).map_err(|error| {
        let what = match (error.kind(), error.detail()) {
            (ErrorKind::OutOfFuel, _) => "the text takes too much work".to_owned(),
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
