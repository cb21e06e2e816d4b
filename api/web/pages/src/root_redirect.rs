//! `GET /`: users who enter only the host name want their account, so it redirects to `/home`.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;

use crate::page;

pub(crate) async fn handle(_: Services, _: PageCall) -> Response {
    page::see_other("/home")
}
