//! Redirects the URLs of INDIGO IAM's pages to their equivalents.
//!
//! INDIGO IAM's dashboard identified a page in the URL fragment, which only browsers see, so `assets/console.js`
//! completes that redirect.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::page;

/// The URL prefixes, longest first, and their redirect targets.
const PAGES: [(&str, &str); 9] = [
    ("/manage/admin/client", "/applications"),
    ("/manage/admin/whitelist", "/applications"),
    ("/manage/admin/scope", "/access/scopes"),
    ("/manage/admin", "/overview"),
    ("/manage/dev/dynreg", "/account/applications/new"),
    ("/manage/user/approved", "/account/applications"),
    ("/manage/user/tokens", "/account/applications"),
    ("/manage/user/profile", "/account"),
    ("/", "/home"),
];

fn there(path: &str) -> &'static str {
    PAGES.into_iter().find(|(before, _)| path.starts_with(before)).map_or("/home", |(_, now)| now)
}

pub(super) async fn lead_on(_: Services, call: PageCall) -> Response {
    page::see_other(there(call.parts.uri.path()))
}
