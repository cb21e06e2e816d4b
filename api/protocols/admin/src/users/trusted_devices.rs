//! Handlers for a user's trusted devices.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_http::{Problem, user_agent};
use woad_identity::RecordKey as _;
use woad_identity::authentication::trusted_device;
use woad_identity::transaction_step::TransactionStep;

use super::{change_user, read_user};
use crate::call::AdminCall;
use crate::path::{UserDevicePath, UserPath};

/// A browser in which a user can skip their second factor.
#[derive(Serialize, JsonSchema)]
struct TrustedDeviceView {
    /// The device's public ID, which cannot be used to sign in.
    id: String,
    /// A summary of the user agent, such as "Firefox, Linux"; absent if the browser sent none.
    #[serde(skip_serializing_if = "Option::is_none")]
    browser: Option<String>,
    /// The browser's IP address when the trust began.
    ip: String,
    created_ms: u64,
    expires_ms: u64,
}

/// A user's trusted devices, newest first.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListTrustedDevicesResponse {
    devices: Vec<TrustedDeviceView>,
}

/// Handles `GET /v1/realms/{realm}/users/{user}/trusted-devices`.
pub(crate) async fn list(call: AdminCall<EmptyBody, UserPath>) -> Result<Json<ListTrustedDevicesResponse>, Problem> {
    let devices = read_user(&call, &call.path, |access, user| access.trusted_devices(user.id())).await?;
    let views = devices.into_iter().map(|device| TrustedDeviceView {
        id: device.id(),
        browser: user_agent::display_name(&device.user_agent),
        ip: device.ip,
        created_ms: device.created_ms,
        expires_ms: device.expires_ms,
    });
    Ok(Json(ListTrustedDevicesResponse { devices: views.collect() }))
}

/// Handles `DELETE /v1/realms/{realm}/users/{user}/trusted-devices/{device}`.
pub(crate) async fn remove(call: AdminCall<EmptyBody, UserDevicePath>) -> Result<(), Problem> {
    change_user(&call, &call.path.user, |tx, realm, id| {
        Ok(trusted_device::remove(tx, &realm.key, id, &call.path.device, &call.caller).into_result()?)
    })
    .await
    .map(drop)
}
