//! The reference pages of the operator's guide, generated from the binary's own definitions.

mod configuration;
mod limits;
mod metrics;

pub use configuration::render_configuration;
pub use limits::render_limits;
pub use metrics::render_metrics;

/// Escapes text for a cell of a Markdown table.
fn escape_cell(text: &str) -> String {
    text.replace('|', "\\|").replace('\n', " ")
}
