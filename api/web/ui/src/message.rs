//! A page that says one thing, and leads on.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::page;
use crate::shell::Shell;
use crate::visit::Visit;

/// What it says.
pub struct Message {
    /// Its heading.
    pub title: String,
    /// One paragraph each.
    pub words: Vec<Safe<String>>,
    /// The way on: its address, and what it is called.
    pub onwards: Option<(String, String)>,
}

#[derive(Template)]
#[template(path = "message.html")]
struct MessageTemplate {
    shell: Shell,
    message: Message,
}

/// Draws the page.
///
/// # Errors
/// When the store gives no answer.
pub async fn show(visit: &Visit, status: StatusCode, message: Message) -> Result<Response, PageError> {
    let shell = visit.view(Freshness::Local, |view| visit.shell(view)).await?;
    Ok(page::show(status, &MessageTemplate { shell, message }))
}
