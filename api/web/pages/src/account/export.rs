//! `GET /account/data`: everything that the realm stores about the user, as a file download.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::HeaderValue;
use http::header::CONTENT_DISPOSITION;
use raft_store_core::Freshness;
use woad_http::Services;
use woad_http::data_export::export_user_data;
use woad_http::page::PageCall;

use crate::error::PageError;
use crate::page;
use crate::page_request::PageRequest;

const ATTACHMENT: HeaderValue = HeaderValue::from_static("attachment; filename=\"account.json\"");

/// Returns the user's data as a JSON file. A user who has to sign in first is sent to a page afterwards, because a
/// download would leave them on the sign-in page.
pub(crate) async fn download_data(services: Services, call: PageCall) -> Result<Response, PageError> {
    let page_request = PageRequest::new(services, call);
    let session = page_request.view(Freshness::Linearizable, |view| page_request.session(view)).await?;
    let Some(session) = session else { return Ok(page::see_other("/login")) };
    let store = &page_request.services.store;
    let request = page_request.call.context.store_request();
    let realm = &page_request.call.realm.key;
    let id = session.user().key.1;
    let caller = page_request.call.caller(Some(&session));
    let export =
        export_user_data(store, &request, realm, id, &caller).await.map_err(|error| page_request.store_error(error))?;
    // The user may have been deleted in the meantime.
    Ok(export.map_or_else(
        || page::see_other("/login"),
        |data| ([(CONTENT_DISPOSITION, ATTACHMENT)], Json(data)).into_response(),
    ))
}
