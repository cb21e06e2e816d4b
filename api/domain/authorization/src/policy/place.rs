//! Where in a file Cedar has found a fault.

use miette::Diagnostic;

/// A fault in words, with its line in `text` and Cedar's advice.
pub(super) fn located(fault: &dyn Diagnostic, text: &str) -> String {
    let label = fault.labels().and_then(|mut labels| labels.next());
    let line = label.as_ref().map(|label| text.bytes().take(label.offset()).filter(|byte| *byte == b'\n').count() + 1);
    let expected = label.as_ref().and_then(|label| label.label()).map(str::to_owned);
    let words = [Some(fault.to_string()), expected, fault.help().map(|help| help.to_string())];
    let words = words.into_iter().flatten().collect::<Vec<_>>().join("; ");
    line.map_or_else(|| words.clone(), |line| format!("line {line}: {words}"))
}
