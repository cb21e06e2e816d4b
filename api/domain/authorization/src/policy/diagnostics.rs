//! Formats Cedar's diagnostics with their location in a file.

use miette::Diagnostic;

/// Formats a diagnostic with its line number in `text` and Cedar's help message.
pub(super) fn format_diagnostic(diagnostic: &dyn Diagnostic, text: &str) -> String {
    let label = diagnostic.labels().and_then(|mut labels| labels.next());
    let line = label.as_ref().map(|label| text.bytes().take(label.offset()).filter(|byte| *byte == b'\n').count() + 1);
    let expected = label.as_ref().and_then(|label| label.label()).map(str::to_owned);
    let message = [Some(diagnostic.to_string()), expected, diagnostic.help().map(|help| help.to_string())];
    let message = message.into_iter().flatten().collect::<Vec<_>>().join("; ");
    line.map_or_else(|| message.clone(), |line| format!("line {line}: {message}"))
}
