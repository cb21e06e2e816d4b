//! A page with a single message and a link to continue.

use askama::Template;
use askama::filters::Safe;
use axum::response::Response;
use http::StatusCode;
use raft_store_core::Freshness;

use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;

/// The content of a message page.
pub struct PageMessage {
    /// The page's heading.
    pub title: String,
    /// The paragraphs of the message.
    pub text: Vec<Safe<String>>,
    /// The URL and label of the link to continue.
    pub next: Option<(String, String)>,
}

#[derive(Template)]
#[template(path = "message.html")]
struct MessagePage {
    layout: PageLayout,
    message: PageMessage,
    status: StatusCode,
}

impl MessagePage {
    fn tone_and_icon(&self) -> (&'static str, &'static str) {
        if self.status.is_success() { ("info", "info") } else { ("warn", "alert") }
    }
}

/// Renders the message page.
///
/// # Errors
/// When the store is unavailable.
pub async fn render(request: &PageRequest, status: StatusCode, message: PageMessage) -> Result<Response, PageError> {
    let layout = request.view(Freshness::Local, |view| request.layout(view)).await?;
    Ok(page::render(status, &MessagePage { layout, message, status }))
}
