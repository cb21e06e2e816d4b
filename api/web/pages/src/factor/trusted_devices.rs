//! `/account/devices`: the browsers in which the user is not asked for their second factor.

use askama::Template;
use axum::response::Response;
use http::StatusCode;
use woad_http::page::PageCall;
use woad_http::{Services, cookie, user_agent};
use woad_identity::access::Permission;
use woad_identity::authentication::trusted_device::{self, TrustedDevice};
use woad_identity::opaque_token::TokenHash;
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::flash::FlashMessage;
use woad_ui::menu::MenuSection;

use crate::error::PageError;
use crate::layout::PageLayout;
use crate::page;
use crate::page_request::PageRequest;
use crate::time_format::{self, FormattedTime};

const PATH: &str = "/account/devices";

#[derive(Template)]
#[template(path = "trusted_devices.html")]
struct TrustedDevicesPage {
    layout: PageLayout,
    csrf: String,
    /// Whether the user may trust devices.
    is_offered: bool,
    devices: Vec<DeviceRow>,
}

struct DeviceRow {
    id: String,
    name: String,
    ip: String,
    /// Whether this is the browser that is viewing the page.
    is_current: bool,
    created_at: FormattedTime,
    expires_at: FormattedTime,
}

impl DeviceRow {
    fn new(page_request: &PageRequest, device: TrustedDevice) -> Self {
        let lang = page_request.lang;
        Self {
            id: device.id(),
            name: user_agent::display_name(&device.user_agent).unwrap_or_else(|| lang.text("account-session-unknown")),
            is_current: presented_device(page_request).is_some_and(|hash| device.token_hash == hash.as_bytes()),
            created_at: time_format::format_date(lang, device.created_ms),
            expires_at: time_format::format_date(lang, device.expires_ms),
            ip: device.ip,
        }
    }
}

/// Returns the hash of the token with which this browser claims to be trusted.
pub(super) fn presented_device(page_request: &PageRequest) -> Option<TokenHash> {
    page_request.call.cookie(cookie::TRUSTED_DEVICE).and_then(TokenHash::from_presented)
}

/// Handles `GET /account/devices`.
pub(crate) async fn show(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_page(services, call).await?;
    let user = request.user_id();
    let csrf = request.page.bind_csrf().await?.token;
    let template = request.read(|view| {
        let devices = request.authorize_read(view, Permission::ManageSessions(user))?.trusted_devices(user)?;
        let days = trusted_device::offered_days(view, &request.page.call.realm.row, request.session.user())?;
        Ok(TrustedDevicesPage {
            layout: request.layout(view, MenuSection::Security)?,
            csrf: csrf.clone(),
            is_offered: days.is_some(),
            devices: devices.into_iter().map(|device| DeviceRow::new(&request.page, device)).collect(),
        })
    });
    Ok(page::render_console(StatusCode::OK, &template.await?))
}

/// Handles `POST /account/devices`, which removes one device.
pub(crate) async fn remove(services: Services, call: PageCall) -> Result<Response, PageError> {
    let request = AuthenticatedRequest::for_form(services, call).await?;
    if request.is_redisplay() {
        return Ok(page::see_other(PATH));
    }
    let id = request.form().get("device").unwrap_or_default();
    let removed =
        request.transact(|tx| trusted_device::remove(tx, request.realm(), request.user_id(), id, &request.caller));
    let outcome = match removed.await? {
        Ok(()) => FlashMessage::success(request.lang().text("trusted-removed")),
        Err(_) => FlashMessage::failure(request.lang().text("trusted-unknown")),
    };
    request.redirect_with_outcome(PATH, outcome).await
}
