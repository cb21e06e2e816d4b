//! `/saml/idp/…`: Woad as the identity provider for SAML applications.

mod logout;
mod provider;
mod sign_in;

use woad_http::{Route, Services};
use woad_identity::saml::{ANSWER_PATH, LOGOUT_PATH, METADATA_PATH, SIGN_IN_PATH};

pub(crate) use logout::by_way_of_applications;

pub(crate) fn routes() -> [Route<Services>; 7] {
    [
        Route::get(METADATA_PATH, provider::metadata),
        Route::get(SIGN_IN_PATH, sign_in::redirected),
        Route::post(SIGN_IN_PATH, sign_in::posted),
        Route::get("/saml/idp/start/{client}", sign_in::unasked),
        Route::get(ANSWER_PATH, sign_in::answer),
        Route::get(LOGOUT_PATH, logout::redirected),
        Route::post(LOGOUT_PATH, logout::posted),
    ]
}
