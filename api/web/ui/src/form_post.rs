//! The page that posts a response to a client that requested the response mode `form_post`.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_identity::protocols::oauth::authorize::FormPostResponse;

use crate::layout::PageLayout;
use crate::{locale, page};

#[derive(Template)]
#[template(path = "form_post.html")]
struct FormPostPage<'a> {
    layout: PageLayout,
    form: &'a FormPostResponse,
}

pub(crate) fn render(call: &PageCall, form: &FormPostResponse) -> Response {
    let layout =
        PageLayout::minimal(locale::negotiate(&call.parts.headers, None), Some(&call.realm), call.logo_revision);
    let redirects_to_client = true;
    page::render_with_script(StatusCode::OK, &FormPostPage { layout, form }, redirects_to_client)
}
