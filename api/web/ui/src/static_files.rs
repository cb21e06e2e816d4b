//! `GET /woad/…`: the stylesheet, scripts, icon and the realm's logo. They are not under `/ui`, because INDIGO's
//! dashboard is served there on the same host.

use std::sync::LazyLock;

use aws_lc_rs::digest::{SHA256, digest};
use axum::response::{IntoResponse, Response};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use http::header::{CACHE_CONTROL, CONTENT_TYPE, ETAG, IF_NONE_MATCH};
use http::{HeaderMap, HeaderValue, StatusCode, Uri};
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::page::{PageErrorKind, SessionlessCall};
use woad_identity::GroupId;
use woad_identity::realms::realm::{self, Colour};
use woad_identity::users::organisation;

use crate::accent;
use crate::asset_call::AssetCall;
use crate::error::PageError;
use crate::page_request::PageRequest;

const STYLE: &str = include_str!("../assets/style.css");
const SCRIPT: &str = include_str!("../assets/console.js");
const PASSKEY_SCRIPT: &str = include_str!("../assets/passkey.js");
const FORM_POST_SCRIPT: &str = include_str!("../assets/form_post.js");
const ICON: &str = include_str!("../assets/icon.svg");
const PLANT: &str = include_str!("../assets/plant.svg");
/// Number of digest bytes in an `ETag`: enough that two versions of a file never collide by chance.
const TAG_BYTES: usize = 12;
/// For URLs that include the content's `ETag`, whose content therefore never changes.
const IMMUTABLE: HeaderValue = HeaderValue::from_static("public, max-age=31536000, immutable");
/// All other URLs must be revalidated, because replicas of two versions may run side by side.
const REVALIDATE: HeaderValue = HeaderValue::from_static("public, no-cache");

static STYLE_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(STYLE.as_bytes()));
static SCRIPT_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(SCRIPT.as_bytes()));
static SCRIPT_HREF: LazyLock<String> = LazyLock::new(|| format!("/woad/console.js?v={}", *SCRIPT_TAG));
static PASSKEY_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(PASSKEY_SCRIPT.as_bytes()));
static PASSKEY_HREF: LazyLock<String> = LazyLock::new(|| format!("/woad/passkey.js?v={}", *PASSKEY_TAG));
static FORM_POST_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(FORM_POST_SCRIPT.as_bytes()));
static FORM_POST_HREF: LazyLock<String> = LazyLock::new(|| format!("/woad/form-post.js?v={}", *FORM_POST_TAG));
static ICON_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(ICON.as_bytes()));
static PLANT_TAG: LazyLock<String> = LazyLock::new(|| compute_etag(PLANT.as_bytes()));
static STYLE_HREF: LazyLock<String> = LazyLock::new(|| format!("/woad/style.css?v={}", *STYLE_TAG));

fn compute_etag(content: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, content).as_ref().get(..TAG_BYTES).unwrap_or_default())
}

/// Returns the URL of the stylesheet.
#[must_use]
pub fn style_href() -> &'static str {
    &STYLE_HREF
}

/// Returns the URL of the console's script.
#[must_use]
pub fn script_href() -> &'static str {
    &SCRIPT_HREF
}

/// `GET /woad/console.js`.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_script(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "text/javascript; charset=utf-8", SCRIPT.as_bytes(), &SCRIPT_TAG)
}

/// Returns the URL of the passkey script.
#[must_use]
pub fn passkey_script_href() -> &'static str {
    &PASSKEY_HREF
}

/// `GET /woad/passkey.js`.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_passkey_script(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "text/javascript; charset=utf-8", PASSKEY_SCRIPT.as_bytes(), &PASSKEY_TAG)
}

/// Returns the URL of the script that posts an authorization response to a client.
#[must_use]
pub fn form_post_script_href() -> &'static str {
    &FORM_POST_HREF
}

/// `GET /woad/form-post.js`.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_form_post_script(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "text/javascript; charset=utf-8", FORM_POST_SCRIPT.as_bytes(), &FORM_POST_TAG)
}

/// `GET /woad/style.css`.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_style(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "text/css; charset=utf-8", STYLE.as_bytes(), &STYLE_TAG)
}

/// Returns the URL of the style sheet for an accent colour.
#[must_use]
pub fn accent_href(colour: Colour) -> String {
    format!("/woad/accent.css?v={}", accent_tag(colour))
}

/// Includes the main style sheet's tag, because the shades depend on its backgrounds.
fn accent_tag(colour: Colour) -> String {
    format!("{}.{}", colour.to_string().trim_start_matches('#'), *STYLE_TAG)
}

/// `GET /woad/accent.css`. The colour is taken from the URL; without a valid one, the style sheet is empty.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_accent(_: Services, call: AssetCall) -> Response {
    let colour = call.uri.query().and_then(|query| Colour::parse(query.strip_prefix("v=")?.split('.').next()?));
    let (sheet, tag) = colour.map_or_default(|colour| (accent::render_style_sheet(colour), accent_tag(colour)));
    serve_file(&call.uri, &call.headers, "text/css; charset=utf-8", sheet.as_bytes(), &tag)
}

/// `GET /woad/icon.svg`.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_icon(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "image/svg+xml", ICON.as_bytes(), &ICON_TAG)
}

/// `GET /woad/plant.svg`: the illustration beside the sign-in form.
#[expect(clippy::unused_async, reason = "handlers are asynchronous")]
pub async fn serve_plant(_: Services, call: AssetCall) -> Response {
    serve_file(&call.uri, &call.headers, "image/svg+xml", PLANT.as_bytes(), &PLANT_TAG)
}

/// Serves the logo of the realm or an organisation. Reads this replica's local state, so it works without a quorum.
///
/// # Errors
/// When the store is unavailable.
pub async fn serve_logo(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let realm = &page_request.call.realm.key;
    let parts = &page_request.call.parts;
    let logo = page_request.view(Freshness::Local, |view| {
        match page_request.call.query.get("organisation").map(GroupId::parse) {
            None => Ok(realm::get_logo(view, realm)?.map(|logo| (logo.row.png, logo.revision))),
            Some(Ok(group)) => Ok(organisation::get(view, realm, group)?
                .map(|organisation_record| (organisation_record.row.logo, organisation_record.revision))),
            Some(Err(_)) => Ok(None),
        }
    });
    let (png, revision) =
        logo.await?.filter(|(png, _)| !png.is_empty()).ok_or_else(|| page_request.fail(PageErrorKind::NotFound))?;
    Ok(serve_file(&parts.uri, &parts.headers, "image/png", &png, &revision.0.to_string()))
}

pub(crate) fn serve_file(uri: &Uri, request: &HeaderMap, media: &'static str, content: &[u8], tag: &str) -> Response {
    let quoted = format!("\"{tag}\"");
    let cached = request.get(IF_NONE_MATCH).is_some_and(|cached| cached.as_bytes() == quoted.as_bytes());
    let mut response = if cached { StatusCode::NOT_MODIFIED.into_response() } else { content.to_vec().into_response() };
    let is_versioned =
        uri.query().unwrap_or_default().split('&').any(|parameter| parameter.strip_prefix("v=") == Some(tag));
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(media));
    headers.insert(CACHE_CONTROL, if is_versioned { IMMUTABLE } else { REVALIDATE });
    if let Ok(quoted) = HeaderValue::from_str(&quoted) {
        headers.insert(ETAG, quoted);
    }
    response
}
