//! A page with a single message and a link to continue.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::page;
use crate::shell::Shell;
use crate::visit::Visit;

/// The content of a message page.
pub struct Message {
    /// The page's heading.
    pub title: String,
    /// The paragraphs of the message.
    pub words: Vec<Safe<String>>,
    /// The URL and label of the link to continue.
    pub onwards: Option<(String, String)>,
}

#[derive(Template)]
#[template(path = "message.html")]
struct MessageTemplate {
    shell: Shell,
    message: Message,
}

/// Renders the message page.
///
/// # Errors
/// When the store is unavailable.
pub async fn show(visit: &Visit, status: StatusCode, message: Message) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    Ok(page::show(status, &MessageTemplate { shell, message }))
}
