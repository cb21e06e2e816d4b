//! Where the pages of INDIGO IAM are here.
//!
//! Its dashboard named a page behind the `#` of its address, which only browsers see: `assets/console.js` goes on from there.

use axum::response::Response;
use woad_http::Services;
use woad_http::page::PageCall;
use woad_ui::page;

/// The beginnings of addresses, the longest first, and where each leads.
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
