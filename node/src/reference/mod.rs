//! The reference pages of the operator's guide, generated from the binary's own definitions.

mod configuration;
mod limits;
mod metrics;

pub use configuration::configuration;
pub use metrics::metrics;

/// Escapes text for a cell of a Markdown table.
fn cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}
