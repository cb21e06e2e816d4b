//! HTML pages for end users: sign-in, consent, logout, sessions and one-time links. They are plain forms that work
//! without JavaScript.
//!
//! The code that all pages share is in `woad-ui`. Handlers read the request, call the domain layer, and render. Every
//! form carries a CSRF token proving that it was shown to this browser, every response to a form is a redirect (303) or
//! the same page with the errors, and no page allows any script but our own.

mod access_denied;
mod account;
mod aup;
mod certificate;
mod confirm_user_at_source;
mod consent;
mod device;
mod emailed_link;
mod factor;
mod forgot_password;
mod invitation;
mod login;
mod logout;
mod new_password;
mod password_link;
mod path;
mod profile_page;
mod register;
mod return_target;
mod saml;
mod saved_target;
mod shown_scopes;
mod start_page;
mod switch_user;

#[cfg(test)]
mod account_details_test;
#[cfg(test)]
mod account_test;
#[cfg(test)]
mod aup_test;
#[cfg(test)]
mod certificate_test;
#[cfg(test)]
mod consent_test;
#[cfg(test)]
mod device_test;
#[cfg(test)]
mod email_change_test;
#[cfg(test)]
mod factor_test;
#[cfg(test)]
mod failed_sign_in_test;
#[cfg(test)]
mod forgot_password_test;
#[cfg(test)]
mod group_requests_test;
#[cfg(test)]
mod invitation_test;
#[cfg(test)]
mod layout_test;
#[cfg(test)]
mod login_test;
#[cfg(test)]
mod passkey_offer_test;
#[cfg(test)]
mod profile_test;
#[cfg(test)]
mod register_test;
#[cfg(test)]
mod registration_approval_test;
#[cfg(test)]
mod ssh_key_test;
#[cfg(test)]
mod surface_test;
#[cfg(test)]
mod temporary_password_test;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod trusted_device_test;
#[cfg(test)]
mod unavailable_test;

use axum::Router;
use woad_http::{ErrorFormat, RejectionResponder, Route, Routes, Services, middleware};
use woad_ui::{
    client_summary, error, form_errors, html, i18n, input, language_switcher, layout, login_redirect, message, page,
    page_request, profile_inputs, scopes, static_files, support, time_format,
};

/// Returns the routes for signing in at external identity providers, and those for SAML applications.
fn provider_routes() -> Routes<Services> {
    saml::idp::routes()
        .into_iter()
        .fold(Routes::new(ErrorFormat::OAuth), Routes::with)
        .with(Route::get("/login/with/{id}", login::provider::start_sign_in))
        .with(Route::get("/login/with/{id}/back", login::provider::callback_get))
        .with(Route::post("/login/with/{id}/back", login::provider::callback_post))
        .with(Route::get("/openid_connect_login", login::provider::indigo_callback))
        .with(Route::post("/openid_connect_login", login::provider::callback_post))
        .with(Route::get("/login/with/{id}/signed-out", login::provider::logout_callback))
        .with(Route::get("/login/with/{id}/institutes", saml::sp::show_discovery))
        .with(Route::get("/login/with/{id}/discovered", saml::sp::discovery_response))
        .with(Route::get("/saml/login", saml::sp::indigo_login))
        .with(Route::get("/saml/discovery", saml::sp::indigo_login))
        .with(Route::get("/saml/idps", saml::sp::list_idps))
        .with(Route::get("/saml/SSO", saml::sp::acs_get))
        .with(Route::post("/saml/SSO", saml::sp::acs_post))
        .with(Route::get("/saml/logout", logout::show))
        .with(Route::get("/saml/SingleLogout", saml::sp::single_logout_get))
        .with(Route::post("/saml/SingleLogout", saml::sp::single_logout_post))
        .with(Route::get("/saml/metadata", saml::sp::default_metadata))
        .with(Route::get("/saml/metadata/{id}", saml::sp::metadata))
        .with(Route::get("/login/welcome", login::provider::show_welcome))
}

/// Adds the routes for signing in with second factors, passkeys and trusted devices.
fn with_factor_routes(routes: Routes<Services>) -> Routes<Services> {
    routes
        .with(Route::get("/login/step-up", factor::step_up))
        .with(Route::get("/login/factor", factor::show))
        .with(Route::post("/login/factor", factor::submit))
        .with(Route::get("/login/factor/new", factor::show_new))
        .with(Route::post("/login/factor/new", factor::add))
        .with(Route::post("/login/factor/mail", factor::send_email_link))
        .with(Route::get("/login/factor/mail/{secret}", factor::open_email_link))
        .with(Route::get("/login/passkey", factor::show_passkey))
        .with(Route::post("/login/passkey", factor::sign_in_with_passkey))
        .with(Route::get("/login/passkey/offer", factor::offer_passkey))
        .with(Route::post("/account/recovery-codes/download", factor::download_recovery_codes))
        .with(Route::get("/account/devices", factor::show_devices))
        .with(Route::post("/account/devices", factor::remove_device))
}

/// Returns all page routes, each with the authentication it requires.
#[must_use]
pub fn routes() -> Routes<Services> {
    with_factor_routes(provider_routes())
        .with(Route::get("/", start_page::handle))
        .with(Route::get("/login", login::show))
        .with(Route::post("/login", login::submit))
        .with(Route::get("/login/password", login::show_choose_password))
        .with(Route::post("/login/password", login::choose_password))
        .with(Route::get("/login/profile", login::show_profile))
        .with(Route::post("/login/profile", login::complete_profile))
        .with(Route::get("/login/check", login::check_admission))
        .with(Route::get("/login/rules", login::show_aup))
        .with(Route::post("/login/rules", login::sign_aup))
        .with(Route::get("/rules", aup::show))
        .with(Route::post("/rules", aup::submit))
        // INDIGO IAM's path for the same page.
        .with(Route::get("/iam/aup/sign", aup::show))
        .with(Route::post("/iam/aup/sign", aup::submit))
        .with(Route::get("/login/certificate", certificate::show_sign_in))
        .with(Route::post("/login/certificate", certificate::sign_in))
        .with(Route::get("/consent", consent::show))
        .with(Route::post("/consent", consent::submit))
        .with(Route::get("/device", device::show))
        .with(Route::post("/device/verify", device::verify))
        .with(Route::post("/device/approve", device::approve))
        .with(Route::get("/logout", logout::show))
        .with(Route::post("/logout", logout::submit))
        .with(Route::get("/account", account::show))
        .with(Route::get("/account/data", account::download_data))
        .with(Route::get("/account/security", account::show_security))
        .with(Route::get("/account/certificates", account::show_certificates))
        .with(Route::post("/account/certificates/proxies/delete", account::delete_proxies))
        .with(Route::get("/account/certificates/request", account::certificate_request::show))
        .with(Route::post("/account/certificates/request", account::certificate_request::submit))
        .with(Route::get("/rcauth/getcert", account::online_ca::start))
        .with(Route::get("/rcauth/cb", account::online_ca::finish))
        .with(Route::get("/account/tokens", account::show_tokens).with_size_limit())
        .with(Route::post("/account/tokens/revoke", account::revoke_token))
        .with(Route::get("/account/deletion", account::show_deletion))
        .with(Route::post("/account/deletion", account::request_deletion))
        .with(Route::post("/account/deletion/cancel", account::cancel_deletion))
        .with(Route::post("/account/sessions/end", account::terminate_session))
        .with(Route::post("/account/sessions/end-all", account::terminate_all_sessions))
        .with(Route::post("/account/approvals/remove", account::revoke_consent))
        .with(Route::get("/account/certificate", certificate::show_link))
        .with(Route::post("/account/certificate", certificate::link))
        .with(Route::post("/account/certificates/remove", certificate::unlink))
        .with(Route::post("/account/password", account::change_password))
        .with(Route::get("/account/factors/add", factor::begin_enrolment))
        .with(Route::post("/account/factors/remove", factor::remove))
        .with(Route::post("/account/recovery-codes", factor::renew_recovery_codes))
        .with(Route::get("/account/profile", account::show_profile))
        .with(Route::post("/account/profile", account::change_profile))
        .with(Route::get("/account/email", account::show_email_change))
        .with(Route::post("/account/email", account::request_email_change))
        .with(Route::get("/account/email/{secret}", account::show_email_change_link))
        .with(Route::post("/account/email/{secret}", account::confirm_email_change))
        .with(Route::get("/account/ssh-keys", account::show_ssh_keys))
        .with(Route::post("/account/ssh-keys", account::add_ssh_key))
        .with(Route::post("/account/ssh-keys/remove", account::remove_ssh_key))
        .with(Route::get("/account/logins/link", account::show_link_account))
        .with(Route::post("/account/logins/link", account::link_account))
        .with(Route::post("/account/logins/remove", account::unlink_account))
        .with(Route::get("/account/groups", account::show_groups).with_size_limit())
        .with(Route::post("/account/groups", account::change_groups))
        .with(Route::get("/forgotten", forgot_password::show))
        .with(Route::post("/forgotten", forgot_password::submit))
        .with(Route::get("/register", register::show).with_shared_path())
        .with(Route::get("/start-registration", register::show))
        .with(Route::post("/start-registration", register::submit))
        .with(Route::get("/register/confirm/{token}", register::show_confirmation))
        .with(Route::post("/register/confirm/{token}", register::confirm))
        .with(Route::get("/invitation/{token}", invitation::show))
        .with(Route::post("/invitation/{token}", invitation::submit))
        .with(Route::get("/join/{token}", invitation::link::show))
        .with(Route::post("/join/{token}", invitation::link::submit))
        .with(Route::get("/link/{token}", password_link::show))
        .with(Route::post("/link/{token}", password_link::submit))
        .with(Route::get("/woad/style.css", static_files::serve_style))
        .with(Route::get("/woad/console.js", static_files::serve_script))
        .with(Route::get("/woad/form-post.js", static_files::serve_form_post_script))
        .with(Route::get("/woad/passkey.js", static_files::serve_passkey_script))
        .with(Route::get("/woad/icon.svg", static_files::serve_icon))
        .with(Route::get("/woad/plant.svg", static_files::serve_plant))
        .with(Route::get("/woad/accent.css", static_files::serve_accent))
        .with(Route::get("/woad/logo", static_files::serve_logo))
        .with(Route::get(woad_ui::client_logo::PATH, woad_ui::client_logo::serve))
        // The asset paths of release 0.2: its pages may still be open, and its nodes may be running beside this one.
        .with(Route::get("/ui/style.css", static_files::serve_style))
        .with(Route::get("/ui/icon.svg", static_files::serve_icon))
        .with(Route::get("/ui/logo", static_files::serve_logo))
}

/// Builds a router with only the pages, wrapped in the limit, logging and metrics middleware. It also responds to
/// unknown paths.
pub fn router(services: Services) -> Router {
    let metrics = services.metrics.clone();
    let responder = RejectionResponder::from(ErrorFormat::OAuth).with_error_pages(services.clone());
    middleware::wrap(routes().into_router(services), responder, metrics)
}
