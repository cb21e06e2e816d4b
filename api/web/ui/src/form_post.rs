//! The page that posts a response to a client that requested the response mode `form_post`.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_identity::authorize::PostedAnswer;

use crate::shell::Shell;
use crate::{locale, page};

#[derive(Template)]
#[template(path = "form_post.html")]
struct FormPostTemplate<'a> {
    shell: Shell,
    form: &'a PostedAnswer,
}

pub(crate) fn show(call: &PageCall, form: &PostedAnswer) -> Response {
    let shell = Shell::bare(locale::choose(&call.parts.headers, None), Some(&call.realm));
    page::show_with_script(StatusCode::OK, &FormPostTemplate { shell, form }, true)
}
