//! Redirects the URLs of INDIGO IAM's pages to their equivalents.
//!
//! INDIGO IAM's dashboard identified a page in the URL fragment, which only browsers see, so `assets/console.js`
//! completes that redirect.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::page;

/// The URL prefixes, longest first, and their redirect targets.
const REDIRECTS: [(&str, &str); 9] = [
    ("/manage/admin/client", "/applications"),
    ("/manage/admin/whitelist", "/applications"),
    ("/manage/admin/scope", "/access/scopes"),
    ("/manage/admin", "/overview"),
    ("/manage/dev/dynreg", "/account/applications/new"),
    ("/manage/user/approved", "/account/applications"),
    ("/manage/user/tokens", "/account/tokens"),
    ("/manage/user/profile", "/account"),
    ("/", "/home"),
];

fn redirect_target(path: &str) -> &'static str {
    REDIRECTS.into_iter().find(|(prefix, _)| path.starts_with(prefix)).map_or("/home", |(_, target)| target)
}

pub(super) async fn redirect(_: Services, call: PageCall) -> Response {
    page::see_other(redirect_target(call.parts.uri.path()))
}
