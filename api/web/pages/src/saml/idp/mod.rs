//! `/saml/idp/…`: Woad as the identity provider for SAML applications.

mod logout;
mod metadata;
mod sso;

use woad_http::{Route, Services};
use woad_identity::protocols::saml_idp::{CERTIFICATE_PATH, LOGOUT_PATH, METADATA_PATH, RESPONSE_PATH, SSO_PATH};

pub(crate) use logout::front_channel_logout_url;

pub(crate) fn routes() -> [Route<Services>; 8] {
    [
        Route::get(METADATA_PATH, metadata::metadata),
        Route::get(CERTIFICATE_PATH, metadata::certificate),
        Route::get(SSO_PATH, sso::sso_get),
        Route::post(SSO_PATH, sso::sso_post),
        Route::get("/saml/idp/start/{client}", sso::start_idp_initiated),
        Route::get(RESPONSE_PATH, sso::send_response),
        Route::get(LOGOUT_PATH, logout::logout_get),
        Route::post(LOGOUT_PATH, logout::logout_post),
    ]
}
